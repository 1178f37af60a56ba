/** The daily tasks of the operator who keeps the addresses, from the words on the command line to the answer. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { VERSION } from '@clarion/program'
import { afterAll, describe, expect, test } from '@jest/globals'
import {
  advertisementYaml,
  nodeYaml,
  poolYaml,
  reservationYaml,
  serviceYaml,
} from '../../diagnosis/src/cluster/testing/test-cluster.ts'
import { toCsv } from './commands/addresses.ts'
import { runCommand } from './run.ts'

const home = mkdtempSync(join(tmpdir(), 'clarion-operator-'))
afterAll(() => rmSync(home, { recursive: true }))

function write(text: string): string {
  const folder = mkdtempSync(join(home, 'files-'))
  writeFileSync(join(folder, 'all.yaml'), text)
  return folder
}

async function run(line: string, manifests?: string) {
  let said = ''
  const out = { write: (text: string) => (said += text) }
  const cluster = manifests === undefined ? [] : ['--cluster', `folder:${write(manifests)}`]
  return { code: await runCommand([...cluster, ...line.split(' ')], {}, out, out), said }
}
const say = async (line: string, manifests?: string) => (await run(line, manifests)).said
const firstWords = (text: string) =>
  text
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.split(' ')[0])

const LAN = poolYaml('lan', '192.0.2.128/28') + advertisementYaml('all')
const WEB = serviceYaml('web', { ip: '192.0.2.128' })
const CLUSTER =
  LAN +
  WEB +
  serviceYaml('books', { ip: '192.0.2.136' }).replace('namespace: shop', 'namespace: finance') +
  reservationYaml('printers', 'mode: Exclude, addresses: [192.0.2.129-192.0.2.131]') +
  reservationYaml('finance', 'mode: Static, addresses: [192.0.2.136/30], autoBindNamespaces: [finance]')

describe('addresses', () => {
  test('lists every stretch', async () => {
    expect(await say('addresses', CLUSTER)).toBe(`\
ADDRESS                   COUNT   POOL   STATE      SERVICE         NOTE
192.0.2.128               1       lan    used       shop/web
192.0.2.129-192.0.2.131   3       lan    excluded   -               reservation printers
192.0.2.132-192.0.2.135   4       lan    free       -
192.0.2.136               1       lan    used       finance/books   reservation finance for finance
192.0.2.137-192.0.2.139   3       lan    reserved   -               reservation finance for finance
192.0.2.140-192.0.2.143   4       lan    free       -
`)
  })

  test.each([
    ['-n shop', ['192.0.2.128', '192.0.2.132-192.0.2.135', '192.0.2.140-192.0.2.143']],
    ['-n finance --state reserved', ['192.0.2.137-192.0.2.139']],
    ['lan --free 5', ['192.0.2.132', '192.0.2.133', '192.0.2.134', '192.0.2.135', '192.0.2.140']],
    ['-n finance --free 1', ['192.0.2.137']],
  ])('%s', async (words, addresses) => {
    expect(firstWords(await say(`addresses ${words}`, CLUSTER))).toEqual(addresses)
  })

  test('says when too few are free', async () => {
    expect(await run('addresses --free 9', CLUSTER)).toEqual({ code: 1, said: expect.stringContaining('Only 8 of 9') })
  })

  test('exports for a spreadsheet, and for NetBox unless that needs a row for each address of a /64', async () => {
    expect(await say('addresses --state reserved -o csv', CLUSTER)).toBe(
      'first,last,count,pool,state,services,reservation,for,until\n192.0.2.137,192.0.2.139,3,lan,reserved,,finance,finance,\n',
    )
    expect((await say('addresses -o netbox', CLUSTER)).split('\n').slice(0, 4)).toEqual([
      'address,status,role,description',
      '192.0.2.128/32,active,vip,shop/web',
      '192.0.2.136/32,active,vip,"finance/books, reservation finance for finance"',
      '192.0.2.137/32,reserved,vip,reservation finance for finance',
    ])
    const large = poolYaml('six', '2001:db8::/48') + reservationYaml('team', "mode: Static, addresses: ['2001:db8::/64']")
    expect(await run('addresses -o netbox', large)).toEqual({ code: 2, said: expect.stringContaining('--state used') })
  })

  test('a cell is never a formula', () => {
    expect(toCsv([['=1+1', ' @x', '\t-2', 'a;"b"\n=c']])).toBe(`'=1+1,' @x,' -2,"a;""b"" =c"\n`)
  })
})

describe('the habits of kubectl', () => {
  test.each(['explain web -n shop', '-n shop explain svc/web', '--namespace=shop explain service web', 'explain 192.0.2.128'])(
    '%s',
    async (line) => expect(await say(line, CLUSTER)).toMatch(/\nService shop\/web\n.*keeps 192.0.2.128 of pool lan/s),
  )

  test('an address without a Service is explained by the address plan', async () => {
    expect(await say('explain 192.0.2.130', CLUSTER)).toMatch(/^192.0.2.130 +1 +lan +excluded +- +reservation printers$/m)
    expect(await run('explain 192.0.2.1', CLUSTER)).toMatchObject({ code: 2 })
  })

  test('-n keeps its meaning for Clarion’s namespace, and otherwise chooses Services', async () => {
    const moved = CLUSTER.replaceAll('metallb-system', 'lb')
    expect(await say('owners -n lb', moved)).toMatch(/finance\/books.*shop\/web/s)
    expect(await say('owners -n shop', moved)).not.toContain('finance/books')
    expect(await say('owners', moved)).toMatch(/shop\/web +unknown .*name Clarion’s with --namespace/s)
  })

  test('version, and the names that completion offers', async () => {
    expect(await say('--context lab version')).toBe(`${VERSION}\n`)
    expect(await say('names services', CLUSTER)).toBe('finance/books\nshop/web\n')
    expect(await say('names services -n shop', CLUSTER)).toBe('web\n')
    const kubeconfig = join(write('contexts: [{name: admin@lab}, {name: $(reboot)}]'), 'all.yaml')
    expect(await say(`names contexts --kubeconfig ${kubeconfig}`)).toBe('admin@lab\n')
  })
})

describe('changes tell the truth', () => {
  const pinned = (n: number) =>
    serviceYaml(`s${n}`, { ip: `192.0.2.13${n}`, annotations: `metallb.io/loadBalancerIPs: 192.0.2.13${n}` })
  const SERVICES = WEB + [0, 1, 2, 3, 4].map(pinned).join('')
  const RENUMBERED = poolYaml('lan', '198.51.100.128/28')

  test('plan shows the result of the confirmation', async () => {
    const [held, confirmed] = (await say(`plan -f ${write(RENUMBERED)}`, LAN + SERVICES)).split('After the confirmation')
    expect(held).toMatch(/shop\/s0 +Held/)
    expect(confirmed).toMatch(/^ 5 Services have no address:.*shop\/s0 +Lost .*shop\/web +Moved +192.0.2.128 +198.51.100.128/s)
  })

  test.each(['pools -o wide', 'addresses'])('%s begins with a held release, and lists its addresses', async (line) => {
    expect(await say(line, RENUMBERED + SERVICES)).toMatch(/^MassReleaseHeld: 6 of 6 Services .*shop\/web +no pool has it/s)
  })

  test.each([
    ['192.0.2.135', true],
    ['192.0.2.128', false],
  ])('explain names a bound reservation of %s that the Service does not use: %s', async (address, isNamed) => {
    const spec = `{mode: Static, addresses: [${address}], autoBind: [{namespace: shop, name: web}]}`
    const door = `---\n{apiVersion: clarion.dev/v1alpha1, kind: AddressReservation, metadata: {name: door}, spec: ${spec}}\n`
    expect((await say('explain shop/web', LAN + SERVICES + door)).includes('clarion.dev/reservation=door')).toBe(isNamed)
  })

  test('a cordon moves nothing, and an excluded node hands its addresses over', async () => {
    const plan = (node: string) => say(`plan -f ${write(node)}`, LAN + SERVICES + nodeYaml('n1') + nodeYaml('n2'))
    expect(await plan('{apiVersion: v1, kind: Node, metadata: {name: n1}, spec: {unschedulable: true}}')).toContain('0 of 6')
    const labels = "{node.kubernetes.io/exclude-from-external-load-balancers: 'true'}"
    const said = await plan(`{apiVersion: v1, kind: Node, metadata: {name: n1, labels: ${labels}}}`)
    expect(said).toMatch(/Handed .* n2 +from n1/)
    expect(said).not.toContain('from n2')
  })

  test('an exclusion names the Service that stays, and the step that moves it', async () => {
    const edit = write(reservationYaml('printer', 'mode: Exclude, addresses: [192.0.2.128/31]'))
    expect(await say(`plan -f ${edit}`, LAN + WEB)).toMatch(/^Warning: .*shop\/web keeps 192.0.2.128. .*loadBalancerIPs/)
  })

  test('an address in externalIPs is given last, and then with a warning; a Service that has it keeps it', async () => {
    const gateway = serviceYaml('gateway', { ip: '192.0.2.129', spec: ', externalIPs: [192.0.2.128]' })
    const plan = (range: string) =>
      say(`plan -f ${write(serviceYaml('app'))}`, poolYaml('lan', range) + advertisementYaml('all') + gateway)
    expect(await plan('192.0.2.128/30')).toMatch(/shop\/app +Given +- +192.0.2.130 (?!.*Warning)/s)
    expect(await plan('192.0.2.128/31')).toMatch(
      /Given +- +192.0.2.128 .*Warning: .*externalIPs of Service shop\/gateway, and assigned to Service shop\/app/s,
    )
    expect(await say(`plan -f ${write(gateway)}`, LAN + WEB)).not.toMatch(/^shop\/web/m)
  })

  test('requests to other load balancers are named', async () => {
    const annotations = "purelb.io/addresses: 192.0.2.140, kube-vip.io/egress: 'true', kube-vip.io/vipHost: n1"
    const files = write(LAN + serviceYaml('pure', { annotations }) + serviceYaml('dhcp', { spec: ', loadBalancerIP: 0.0.0.0' }))
    for (const command of ['plan --offline', 'convert']) {
      const said = await say(`${command} -f ${files}`)
      for (const word of ['purelb.io/addresses has no effect', 'kube-vip.io/egress has no effect', 'DHCP'])
        expect(said).toContain(word)
      expect(said).not.toContain('vipHost')
    }
  })
})

describe('convert', () => {
  const cilium = (kind: string, spec: string) =>
    `---\n{apiVersion: cilium.io/v2alpha1, kind: ${kind}, metadata: {name: lan}, spec: {${spec}}}\n`
  const convert = async (text: string) => JSON.parse(await say(`convert -o json -f ${write(text)}`))
  const forTeams = (operator: string) =>
    cilium(
      'CiliumLoadBalancerIPPool',
      `blocks: [{cidr: 192.0.2.0/28}], serviceSelector: {matchExpressions: [{key: io.kubernetes.service.namespace, operator: ${operator}, values: [a, b]}]}`,
    )
  const policy = (interfaces: string) =>
    cilium(
      'CiliumL2AnnouncementPolicy',
      `loadBalancerIPs: true, interfaces: [${interfaces}], nodeSelector: {matchLabels: {edge: 'yes'}}`,
    )

  test('what is left out also goes to standard error', async () => {
    const said = { out: '', error: '' }
    const to = (stream: keyof typeof said) => ({ write: (text: string) => (said[stream] += text) })
    expect(await runCommand(['convert', '-f', write(forTeams('In') + policy("'eth.*'"))], {}, to('out'), to('error'))).toBe(1)
    expect(said.error).toMatch(/^FieldWithoutEquivalent: .*spec\.interfaces.*\n$/)
    expect(said.out).toContain(`# ${said.error}---`)
  })

  test('Cilium’s policy is the only advertisement, with its nodes and interfaces', async () => {
    expect(await convert(forTeams('In') + policy(String.raw`eth0, '^(eno1|bond0\.10)$'`))).toMatchObject({
      objects: [
        { spec: { serviceAllocation: { namespaces: ['a', 'b'] } } },
        { spec: { interfaces: ['eth0', 'eno1', 'bond0.10'], nodeSelectors: [{ matchLabels: { edge: 'yes' } }] } },
      ],
      refusals: [],
    })
  })

  test('a pattern of interfaces is refused, and nothing is announced in its place', async () => {
    const others = { matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'NotIn' }] }
    expect(await convert(forTeams('NotIn') + policy("'^eth[0-9]+'"))).toMatchObject({
      objects: [{ spec: { serviceAllocation: { namespaceSelectors: [others] } } }],
      refusals: [{ message: expect.stringContaining('^eth[0-9]+') }],
    })
  })

  test('kube-vip’s values need no quotes', async () => {
    const data =
      "cidr-shop: '192.0.2.200/29, 192.0.2.208/29,', allow-share-global: true, skip-end-ips-in-cidr: true, interface-global: "
    const { objects, refusals } = await convert(`{apiVersion: v1, kind: ConfigMap, metadata: {name: kubevip}, data: {${data}}}`)
    expect(objects.map(({ spec }: { spec: object }) => spec)).toEqual([
      {
        addresses: ['192.0.2.201-192.0.2.206', '192.0.2.209-192.0.2.214'],
        avoidBuggyIPs: true,
        serviceAllocation: { namespaces: ['shop'] },
      },
      { ipAddressPools: ['shop'] },
    ])
    expect(refusals).toMatchObject([{ why: 'SharingByKey' }])
  })
})
