/** Speakers on the links that servers have. */
import assert from 'node:assert/strict'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { eventually } from '@clarion/lab/machine/eventually'
import { start } from '@clarion/lab/machine/processes'
import { ipBatch, succeeds } from '@clarion/lab/machine/run'
import {
  addBond,
  askLan,
  assertBondHolds,
  assertFailsOver,
  moveAddress,
  openServers,
  PATIENCE_MS,
  runOn,
  secondPort,
} from './servers.ts'

const LACP = 'mode 802.3ad lacp_rate fast'
const hasOpenVswitch = succeeds('ovs-vsctl', ['--version'])

describe('links of servers', { timeout: 800_000 }, () => {
  test('an LACP bond', async (t) => {
    const servers = await openServers(t, {
      async wire(node, lan) {
        addBond(node, lan, LACP)
        moveAddress(node, 'bond0')
        const lag = `lag-${node.name}`
        const enslave = [node.port, secondPort(node)].flatMap((port) => [
          `link set ${port} down`,
          `link set ${port} master ${lag}`,
        ])
        ipBatch(lan.switchNs, [`link add ${lag} type bond ${LACP} miimon 100`, ...enslave, `link set ${lag} master br0 up`])
        const hasBothCards = async () => runOn(node.ns, 'cat /proc/net/bonding/bond0').includes('Number of ports: 2')
        await eventually('both cards in the aggregator', hasBothCards, PATIENCE_MS)
      },
    })
    await assertBondHolds(servers)
  })

  test('a VLAN on a bond with a delay, in a bridge', async (t) => {
    const servers = await openServers(t, {
      wire(node, lan) {
        addBond(node, lan, 'mode active-backup primary eth0 downdelay 200')
        ipBatch(node.ns, [
          `link add vmbr0 address ${node.mac} type bridge forward_delay 0`,
          'link add bond0.100 link bond0 up master vmbr0 type vlan id 100',
        ])
        moveAddress(node, 'vmbr0')
        ipBatch(lan.switchNs, ['link set br0 type bridge vlan_filtering 1'])
        for (const port of [node.port, secondPort(node), `${lan.client.port} pvid untagged`])
          runOn(lan.switchNs, `bridge vlan add vid 100 dev ${port}`)
      },
    })
    await assertBondHolds(servers)
  })

  test('a macvlan with the node’s address answers in place of its card', async (t) => {
    const servers = await openServers(t, {
      wire(node) {
        ipBatch(node.ns, [`link add host0 link eth0 address ${node.mac.replace(/^02/, '06')} type macvlan mode bridge`])
        moveAddress(node, 'host0')
      },
    })
    await assertFailsOver(servers)
    assert.match(askLan(servers.lan).join(), /^06:/)
  })

  test('a bridge of Open vSwitch, which keeps its carrier', {
    skip: !hasOpenVswitch && 'It needs openvswitch-switch.',
  }, async (t) => {
    const servers = await openServers(t, {
      async wire(node, _, lifetime) {
        const folder = mkdtempSync(join(tmpdir(), 'ovs-'))
        const script = `modprobe openvswitch; mount -t tmpfs tmp /tmp; cd ${folder}; export OVS_RUNDIR=${folder}
          ovsdb-tool create db; ovsdb-server db --remote=punix:db.sock --detach --no-chdir -voff
          ovs-vsctl --no-wait init; ovs-vswitchd --detach --no-chdir -voff
          ovs-vsctl add-br br-ex -- set bridge br-ex other-config:hwaddr=${node.mac} -- add-port br-ex eth0
          echo started; exec cat`
        const inside = ['unshare', '--pid', '--fork', '--kill-child']
        const { log } = start({ name: 'Open vSwitch', host: node, inside, command: 'sh', args: ['-ec', script] }, lifetime)
        await log.waitFor(({ text }) => text === 'started', { what: 'its start', within: PATIENCE_MS })
        moveAddress(node, 'br-ex')
      },
    })
    await assertFailsOver(servers)
  })
})
