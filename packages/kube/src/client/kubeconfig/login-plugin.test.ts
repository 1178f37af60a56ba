import { once } from 'node:events'
import { expect, test } from '@jest/globals'
import { preparePlugin } from './login-plugin.ts'

async function findFault(command: string, platform: NodeJS.Platform): Promise<string> {
  const exec = {
    apiVersion: 'client.authentication.k8s.io/v1',
    command,
    interactiveMode: 'IfAvailable',
    provideClusterInfo: false,
  } as const
  const plugin = await preparePlugin(
    exec,
    { server: 'https://127.0.0.1:1', 'insecure-skip-tls-verify': false },
    {},
    true,
    platform,
  )
  const [error] = await once(plugin.start(command, []), 'error')
  return String(plugin.fault(error))
}

test.each([
  ['clarion-login.CMD', 'win32', /cannot be started: .*"command: cmd"/],
  ['clarion-login', 'win32', /is not installed as an .exe .*"command: cmd"/],
  ['clarion-login.cmd', 'linux', /is not installed$/],
] as const)('%s on %s says what to do', async (command, platform, expected) => {
  expect(await findFault(command, platform).catch(String)).toMatch(expected)
})
