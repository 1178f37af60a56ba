/** The commands of `clarion` at a small and at a large cluster, beside an earlier release. The two take turns. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { earlierRelease } from '@clarion/lab/cluster/release'
import { summarize } from '@clarion/lab/judges/measure'
import { runIp } from '../../test/lan/link/cable.ts'
import { type Options, readOptions } from './options.ts'
import { quiet } from './requests.ts'
import { createRoutedNodes, peerOfNode } from './routed-nodes.ts'
import { BENCH_NAMESPACE, BENCH_POOL, createServices, NODE } from './services.ts'
import { openSetting, SYSTEM, stop } from './setting.ts'
import { table } from './table.ts'

const FEW_SERVICES = 20
const WITHIN_MS = 1_800_000
/** A command loads this module first, and then ends its standard error with its resource usage. */
const REPORT_USAGE =
  'data:text/javascript,process.on("exit", () => console.error("\\n" + JSON.stringify(process.resourceUsage())))'
const LARGER_POOL = {
  apiVersion: 'metallb.io/v1beta1',
  kind: 'IPAddressPool',
  metadata: { name: BENCH_POOL, namespace: SYSTEM },
  spec: { addresses: ['198.18.0.0/15', '192.0.2.0/24'] },
}
/** They run in this order, because `restore` reads what `backup` has written. */
const COMMANDS = [
  'pools',
  'addresses',
  'owners',
  'peers',
  `explain ${BENCH_NAMESPACE}/s00000`,
  'doctor',
  'plan -f pool.json',
  `plan --node-failure ${NODE}`,
  'backup backup.yaml',
  'restore backup.yaml --dry-run',
  'leave',
  'diagnose',
]
const BGP_COMMANDS = ['peers', 'plan -f pool.json', 'plan -f peer.json']

interface Usage {
  readonly seconds: number
  readonly cpuSeconds: number
  readonly mib: number
}

/** This cluster has no speaker, which some commands report with exit code 1. Without --yes, `leave` only counts, and exits with 2. */
function isAnswer(command: string, exitCode: unknown): boolean {
  return exitCode === 0 || exitCode === (command === 'leave' ? 2 : 1)
}

function runCommand(command: string, dist: string, cwd: string, kubeconfig: string): Promise<Usage> {
  const args = ['--import', REPORT_USAGE, join(dist, 'clarion.mjs'), ...command.split(' '), '--kubeconfig', kubeconfig]
  const begun = performance.now()
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd, maxBuffer: 2 ** 30, timeout: WITHIN_MS }, (error, _, stderr) => {
      assert.ok(isAnswer(command, error === null ? 0 : error.code), `clarion ${command}: ${stderr}`)
      const usage: NodeJS.ResourceUsage = JSON.parse(stderr.trim().split('\n').at(-1) ?? '')
      const cpuSeconds = (usage.userCPUTime + usage.systemCPUTime) / 1e6
      resolve({ seconds: (performance.now() - begun) / 1_000, cpuSeconds, mib: usage.maxRSS / 1_024 })
    })
  })
}

function describeMedians(samples: readonly Usage[]): readonly string[] {
  const median = (figure: keyof Usage) => summarize(samples.map((sample) => sample[figure])).p50
  return [median('seconds').toFixed(2), median('cpuSeconds').toFixed(2), median('mib').toFixed(0)]
}

async function measureAt(services: number, { rounds, beside, peers }: Options): Promise<string> {
  const setting = await openSetting({ metallb: false })
  try {
    await createServices(setting.admin, services)
    const controller = setting.controller()
    await setting.watch.until('all Services have addresses', () => setting.watch.since.size === services, WITHIN_MS)
    await quiet(setting.server, 'controller')
    await stop(controller)
    await createRoutedNodes(setting.admin, peers)
    const { dist } = setting
    writeFileSync(join(dist, 'peer.json'), JSON.stringify(peerOfNode(0, 64_513)))
    writeFileSync(join(dist, 'pool.json'), JSON.stringify(LARGER_POOL))
    const kubeconfig = setting.server.kubeconfig('admin')
    const rows = [
      [
        `medians with ${services} Services${peers === 0 ? '' : ` and ${peers} peers`}`,
        's',
        'CPU s',
        'peak MiB',
        `${beside}: s`,
        'CPU s',
        'peak MiB',
      ],
    ]
    for (const command of peers === 0 ? COMMANDS : BGP_COMMANDS) {
      const [ours, released]: [Usage[], Usage[]] = [[], []]
      for (let round = 0; round < rounds; round++) {
        released.push(await runCommand(command, earlierRelease(console.error, beside).dist, dist, kubeconfig))
        ours.push(await runCommand(command, dist, dist, kubeconfig))
      }
      rows.push([command, ...describeMedians(ours), ...describeMedians(released)])
    }
    return table(rows)
  } finally {
    await setting.end()
  }
}

const options = readOptions(process.argv.slice(2))
runIp('link set lo up')
for (const size of new Set([FEW_SERVICES, options.services])) console.log(`${await measureAt(size, options)}\n`)
