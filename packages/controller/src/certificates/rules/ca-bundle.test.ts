import { expect, test } from '@jest/globals'
import { allTrust, type ClientView, findForeignClients, findOutdatedClients } from './ca-bundle.ts'

const OURS = 'metallb-system/metallb-webhook-service'
const OLD = '-----BEGIN CERTIFICATE-----\nold\n-----END CERTIFICATE-----\n'
const NEW = '-----BEGIN CERTIFICATE-----\nnew\n-----END CERTIFICATE-----\n'
const client = (name: string, caBundle: string, service: string | undefined = OURS): ClientView => ({ name, service, caBundle })
const byUrl: ClientView = { name: 'url', service: undefined, caBundle: '' }

test('only our clients with another value are written', () => {
  const clients = [
    client('same', NEW + OLD),
    client('empty', ''),
    client('old', OLD),
    byUrl,
    client('other', '', 'elsewhere/webhook'),
  ]
  expect(findOutdatedClients(clients, OURS, NEW + OLD).map(({ name }) => name)).toEqual(['empty', 'old', 'url'])
  expect(findForeignClients(clients, OURS).map(({ name }) => name)).toEqual(['other'])
})

test('all of our clients must trust it', () => {
  expect(allTrust([], OURS, NEW)).toBe(true)
  expect(allTrust([client('a', NEW + OLD), client('b', OLD + NEW)], OURS, NEW)).toBe(true)
  expect(allTrust([client('a', NEW + OLD), client('b', OLD)], OURS, NEW)).toBe(false)
  expect(allTrust([byUrl], OURS, NEW)).toBe(false)
  expect(allTrust([client('other', '', 'elsewhere/webhook')], OURS, NEW)).toBe(true)
})
