/** Admission: the API server's answers while a controller with its own role checks, converts, and renews its certificates. */

import assert from 'node:assert/strict'
import { X509Certificate } from 'node:crypto'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { getHttp } from '@clarion/lab/instruments/instruments'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import type { ApiServerAnswer } from '../support/bare-client.ts'
import { freePorts } from '../support/free-port.ts'
import { eventually, MERGE, objectOf, refusedRequests } from '../support/lane.ts'
import type { RunningProgram } from '../support/programs.ts'
import { numberedNames, openStage, type Stage } from '../support/stage.ts'
import { asking, CONFIGURATION_AT, openWebhooks, PEER_CRD_AT, type WebhookStage, webhooksOf } from './webhook-stage.ts'

/** Only the test of renewals has short lives. On a busy machine, a burst of requests would outlast them. */
const LIVES = ['--webhook-authority-seconds', '30', '--webhook-certificate-seconds', '12']
const SECRET_AT = `/api/v1/namespaces/${NAMESPACE}/secrets/metallb-webhook-cert`
const DRY = '?dryRun=All'

describe('admission', { timeout: HUNG_AFTER_MS }, () => {
  let stage: Stage
  let webhooks: WebhookStage
  let controller: RunningProgram
  let metricsPort: number
  let ask: ReturnType<typeof asking>
  const failed: string[] = []
  /** The stored object, or the sentence of the refusal. */
  const message = ({ status, json, text }: ApiServerAnswer) => {
    if (text.includes('failed calling webhook') || text.includes('conversion webhook')) failed.push(text)
    return status < 300 ? 'accepted' : (textAt(json, 'message') ?? text)
  }
  const accepted = (answer: ApiServerAnswer) => assert.equal(message(answer), 'accepted')
  const refused = (answer: ApiServerAnswer, ...why: readonly RegExp[]) => {
    assert.equal(answer.status, 403, answer.text)
    for (const each of why) assert.match(message(answer), each)
  }

  before(async () => {
    stage = await openStage(['192.0.2.0/24'])
    ask = asking(stage.lane)
    const elsewhere = { apiVersion: 'metallb.io/v1beta1', kind: 'IPAddressPool', metadata: { name: 'stray' } }
    const at = '/apis/metallb.io/v1beta1/namespaces/default/ipaddresspools'
    await stage.lane.admin('POST', at, { ...elsewhere, spec: { addresses: ['203.0.113.0/24'] } })
    webhooks = await openWebhooks(stage.lane, stage.programs)
  })
  after(() => stage?.end())

  test('without a controller a pool is refused, and can be deleted', async () => {
    const { status, text } = await ask.pool('early', { addresses: ['198.51.100.0/24'] }, DRY)
    assert.deepEqual([status, text.includes('failed calling webhook')], [500, true])
    const gone = await ask.remove('ipaddresspools', 'web', DRY)
    assert.equal(gone.status, 200, gone.text)
  })

  test('once it is ready, a pool can be created', async () => {
    metricsPort = (await freePorts(1))[0] ?? 0
    controller = await webhooks.start(['--port', String(metricsPort)])
    await webhooks.ready(controller)
    accepted(await ask.pool('first', { addresses: ['198.51.100.0/25'] }))
  })

  test('a metric gives the end of the certificate', async () => {
    const { lane, lifetime } = stage
    const leaf = new X509Certificate(Buffer.from(textAt(await lane.admin('GET', SECRET_AT), 'data', 'tls.crt') ?? '', 'base64'))
    const { body } = await getHttp(undefined, `https://127.0.0.1:${metricsPort}/metrics`, lifetime, lane.server.token('admin'))
    const end = /^clarion_webhook_certificate_expiration_timestamp_seconds (.*)/m.exec(body)?.[1]
    assert.equal(Number(end), leaf.validToDate.getTime() / 1_000)
  })

  test('a faulty pool is refused with all its faults, also as a dry run', async () => {
    const spec = { addresses: ['192.0.2.128/25', '198.51.100.9-198.51.100.3', '198.51.100.0/24', '10.0.0.0/8-'] }
    const [dry, real] = [await ask.pool('wrong', spec, DRY), await ask.pool('wrong', spec)]
    const why = [
      /192\.0\.2\.128\/25 overlaps with already defined CIDR|192\.0\.2\.0\/24/,
      /addresses\[1\]/,
      /overlaps.*\n?/,
      /addresses\[3\]/,
    ]
    refused(dry, ...why)
    refused(real, ...why)
    assert.equal(textAt(dry.json, 'message'), textAt(real.json, 'message'))
    assert.equal((textAt(real.json, 'message') ?? '').split('\n').length, 4)
  })

  test('a dry run does not count for later objects', async () => {
    accepted(await ask.pool('tried', { addresses: ['10.1.0.0/24'] }, DRY))
    accepted(await ask.pool('meant', { addresses: ['10.1.0.0/24'] }, DRY))
  })

  test('an edit is checked like a new object', async () => {
    const pool = `${ask.path('ipaddresspools')}/first`
    refused(
      await stage.lane.ask('PATCH', pool, { spec: { addresses: ['192.0.2.0/28'] } }, MERGE),
      /overlaps with already defined CIDR/,
    )
    accepted(await stage.lane.ask('PATCH', pool, { metadata: { labels: { a: 'b' } } }, MERGE))
  })

  test('a reference to a missing object causes a warning', async () => {
    const answer = await ask.l2Advertisement('lan', { ipAddressPools: ['web', 'later'] })
    accepted(answer)
    assert.match(answer.warnings.join('\n'), /there is no IPAddressPool .*later/)
    const twice = await ask.l2Advertisement('twice', { ipAddressPools: ['web', 'web'] })
    refused(twice, /"web" is listed twice/)
  })

  test('an object of another namespace is refused, and an existing one changed with a warning', async () => {
    const at = '/apis/metallb.io/v1beta1/namespaces/default/ipaddresspools'
    const object = { apiVersion: 'metallb.io/v1beta1', kind: 'IPAddressPool', metadata: { name: 'x' } }
    const sentence = /resource must be created in metallb-system namespace/
    refused(await stage.lane.ask('POST', at, { ...object, spec: { addresses: ['10.2.0.0/24'] } }), sentence)
    const edited = await stage.lane.ask('PATCH', `${at}/stray`, { spec: { autoAssign: false } }, MERGE)
    accepted(edited)
    assert.match(edited.warnings.join('\n'), sentence)
  })

  test('a pool in use can be deleted or lose addresses, with a warning that counts them', async () => {
    await stage.makeServices(numberedNames('svc', 5))
    for (const name of numberedNames('svc', 5)) await stage.assigned(name)
    const deleted = await ask.remove('ipaddresspools', 'first', DRY)
    accepted(deleted)
    assert.match(
      deleted.warnings.join('\n'),
      /IPAddressPool\/first: for default\/svc-\d, .* and 2 more the address is replaced by another one/,
    )
    const shrunk = await stage.lane.ask(
      'PATCH',
      `${ask.path('ipaddresspools')}/first${DRY}`,
      { spec: { addresses: ['198.51.100.64/26', '198.51.100.0/30'] } },
      MERGE,
    )
    accepted(shrunk)
    assert.match(shrunk.warnings.join('\n'), /for default\/svc-\d the address is replaced by another one/)
  })

  test('a reservation or a quota is always stored, with a warning about parts without effect', async () => {
    const told = (answer: ApiServerAnswer) => {
      accepted(answer)
      return answer.warnings.join('\n')
    }
    const expires = '2020-01-01T00:00:00Z'
    assert.equal(told(await ask.reservation('old', { mode: 'Static', addresses: ['192.0.2.40'] })), '')
    const young = { mode: 'Static', addresses: ['192.0.2.40', '203.0.113.9'], expires }
    await eventually('the older reservation to be known', async () =>
      told(await ask.reservation('young', young, DRY)).includes('192.0.2.40 belongs to the older reservation old'),
    )
    const words = told(await ask.reservation('young', young))
    assert.match(words, /it has expired already.*\n.*203\.0\.113\.9: in no IPAddressPool yet/)
    const quota = { scope: 'EachNamespace', namespaces: ['default'], ipv4: 4 }
    assert.match(told(await ask.quota('team', quota, DRY)), /AddressQuota\/team: default: more addresses in use than allowed/)
    assert.equal(told(await ask.quota('team', { ...quota, ipv4: 5 }, DRY)), '')
  })

  test('a reservation in use can be deleted, with a warning that counts the holders and names none', async () => {
    accepted(await ask.reservation('held', { mode: 'Exclude', addresses: ['198.51.100.0/25'] }))
    const { warnings, ...answer } = await ask.removeReservation('held')
    accepted({ warnings, ...answer })
    assert.match(warnings.join('\n'), /AddressReservation\/held: 5 addresses of it are held by 5 Services, which keep them/)
    assert.equal(warnings.join('\n').includes('svc'), false)
    const idle = await ask.removeReservation('old')
    assert.deepEqual([message(idle), idle.warnings], ['accepted', []])
  })

  test('peers, profiles, communities and advertisements are checked', async () => {
    const peer = { myASN: 64_512, peerASN: 64_513, peerAddress: '192.0.2.254' }
    accepted(await ask.profile('fast', { receiveInterval: 100 }))
    const named = await ask.peer('tor', { ...peer, bfdProfile: 'fast', nodeSelectors: [{ matchLabels: { rack: 'a' } }] })
    accepted(named)
    refused(await ask.remove('bfdprofiles', 'fast'), /failed to delete BFDProfile fast, used by BGPPeer tor/)
    const later = await ask.peer('later', { ...peer, peerAddress: '192.0.2.253', bfdProfile: 'unheard' }, DRY)
    accepted(later)
    assert.match(later.warnings.join('\n'), /unheard/)
    const wrong = await ask.peer('wrong', { ...peer, myASN: 0, peerAddress: 'x', disableMP: true })
    refused(wrong, /myASN/, /peerAddress/)
    assert.match(wrong.warnings.join('\n'), /disableMP/)
    refused(await ask.community('names', { communities: [{ name: 'a', value: '1:2:3' }] }), /names/)
    refused(await ask.bgpAdvertisement('routes', { aggregationLength: 16 }), /invalid aggregation length 16/)
    accepted(await ask.bgpAdvertisement('routes', { peers: ['tor'], ipAddressPools: ['web'] }))
  })

  test('a peer is the same in either version', async () => {
    const spec = { myASN: 64_512, peerASN: 64_514, peerAddress: '192.0.2.252' }
    accepted(await ask.oldPeer('old', spec))
    const newer = await stage.lane.ask('GET', `${ask.path('bgppeers', 'v1beta2')}/old`)
    accepted(newer)
    const timers = { holdTime: '0s', keepaliveTime: '0s' }
    assert.deepEqual(at(newer.json, 'spec'), {
      ...spec,
      ...timers,
      peerPort: 179,
      disableMP: false,
      dualStackAddressFamily: false,
    })
    const older = await stage.lane.ask('GET', `${ask.path('bgppeers')}/tor`)
    accepted(older)
    assert.deepEqual([at(older.json, 'spec', 'bfdProfile'), at(older.json, 'spec', 'disableMP')], ['fast', undefined])
  })

  test('one of two overlapping pools that come at once is created', async () => {
    const pairs = Array.from({ length: 20 }, (_, i) => i)
    const made = await Promise.all(
      pairs.map(async (i) => {
        const answers = await Promise.all(
          ['a', 'b'].map((side) =>
            ask.pool(`pair-${i}-${side}`, { addresses: [side === 'a' ? `10.3.${i}.0/24` : `10.3.${i}.128/25`] }),
          ),
        )
        return answers.map(message).filter((one) => one === 'accepted').length
      }),
    )
    assert.deepEqual(
      made,
      pairs.map(() => 1),
    )
  })

  test('two hundred at once', async () => {
    const answers = await Promise.all(
      numberedNames('many', 200).map((name, i) => ask.pool(name, { addresses: [`10.4.${i}.0/24`] })),
    )
    assert.deepEqual(new Set(answers.map(message)), new Set(['accepted']))
  })

  test('an overwritten caBundle is written again', async () => {
    const bundles = async () =>
      webhooksOf(await stage.lane.admin('GET', CONFIGURATION_AT)).map((one) => textAt(one, 'clientConfig', 'caBundle') ?? '')
    const whole = await stage.lane.admin('GET', CONFIGURATION_AT)
    await stage.lane.admin('PUT', CONFIGURATION_AT, { ...webhooks.configuration, metadata: objectOf(whole.metadata) })
    await eventually('the caBundles to come back', async () => (await bundles()).every((text) => text !== ''))
  })

  test('without a controller requests are refused; the next one uses the certificates in the Secret', async () => {
    assert.equal(await controller.stop(), 'ended with code 0')
    assert.match((await ask.pool('alone', { addresses: ['10.6.0.0/24'] })).text, /failed calling webhook/)
    const made = () => controller.log.lines.filter(({ text }) => text.includes('webhook certificate created')).length
    controller = await webhooks.start()
    await webhooks.ready(controller)
    accepted(await ask.pool('alone', { addresses: ['10.6.0.0/24'] }))
    assert.equal(made(), 0)
  })

  // From here on the certificates last only seconds, so they could expire during a restart.
  test('certificates and their authority are renewed, and no request fails because of that', async () => {
    await controller.stop()
    await stage.lane.admin('PATCH', SECRET_AT, { data: null }, MERGE)
    controller = await webhooks.start(LIVES)
    await webhooks.ready(controller)
    const authority = async () => textAt(await stage.lane.admin('GET', SECRET_AT), 'data', 'ca.crt')
    const leaf = async () => textAt(await stage.lane.admin('GET', SECRET_AT), 'data', 'tls.crt')
    const [firstAuthority, leaves] = [await authority(), new Set<string | undefined>()]
    for (let i = 0; (await authority()) === firstAuthority || leaves.size < 3; i++) {
      accepted(await ask.pool(`round-${i}`, { addresses: ['10.5.0.0/24'] }, DRY))
      accepted(await stage.lane.ask('GET', `${ask.path('bgppeers')}/tor`))
      leaves.add(await leaf())
      assert.ok(i < 20_000)
    }
    const crd = await stage.lane.admin('GET', PEER_CRD_AT)
    assert.notEqual(at(crd, 'spec', 'conversion', 'webhook', 'clientConfig', 'caBundle'), undefined)
  })

  test('a missing configuration is named, and stops nothing', async () => {
    await stage.lane.admin('DELETE', CONFIGURATION_AT)
    await controller.log.message('webhook configuration missing', { within: 10_000 })
    await webhooks.ready(controller)
  })

  test('it ends with code 0; no call to a webhook failed, and no request of the controller was refused', async () => {
    assert.equal(await controller.stop(), 'ended with code 0')
    assert.deepEqual(failed, [])
    assert.deepEqual(refusedRequests(stage.lane.server), [])
  })
})
