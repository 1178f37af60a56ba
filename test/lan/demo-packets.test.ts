/** No packet of the demo reaches the network of the machine on which it runs. A namespace with a default route stands for that machine. */
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { whyNoRouter } from '@clarion/lab/bgp/routers'
import { awaitPageAddress } from '@clarion/lab/machine/browser'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import { buildCountedHost } from '@clarion/lab/network/counted-host'
import { whyNoLan } from '@clarion/lab/network/lane'
import { pathInLab } from '@clarion/lab/path-in-lab'

const DEMO = pathInLab('demo/packaged.ts')
const NO_LEAKS = { packets: 0, destinations: [] }
const OTHER_MODES = process.env.CLARION_LONG ? [[], ['--simulated'], ['--bgp']] : []

/** Sends one SYN to each host. */
const DIAL =
  'for (const host of process.argv.slice(1)) (await import("node:net")).connect(7946, host); setImmediate(process.exit)'
/** Prints what the page lists under "Needs attention", whenever that changes. */
const FOLLOW_PAGE = `const input = (await import('node:stream')).Readable.fromWeb((await fetch(process.argv[1] + 'events')).body)
for await (const line of (await import('node:readline')).createInterface({ input }))
  if (line.includes('"needs"')) console.log(JSON.parse(line.slice('data:'.length)).needs.map((need) => need.state + ': ' + need.why).join('; '))`
/** A browser that follows the redirect in the file that it is given, and saves the page beside itself. */
const BROWSER = `#!${process.execPath}
const fs = require('node:fs')
const [address] = /http:[^"]+/.exec(fs.readFileSync(new URL(process.argv[2]), 'utf8'))
fetch(address).then((response) => response.text()).then((page) => fs.writeFileSync(__filename + '.html', page))`

/** Returns the pid of the node's speaker, if it descends from this process. */
function findSpeaker(pid: number, node: string): number | undefined {
  const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split(/[\0=]/)
  if (words[words.indexOf('--node-name') + 1] === node) return pid
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []
  return children.map((child) => findSpeaker(Number(child), node)).find((found) => found !== undefined)
}

function openMachine(t: TestContext) {
  const lifetime = openLifetime()
  t.after(() => lifetime.end())
  const host = buildCountedHost('clarion-counted', lifetime)
  return {
    readLeaks: host.readLeaks,
    startDemo: (args: readonly string[], env = {}) => start({ name: 'demo', host, env, ...nodeProgram(DEMO, args) }, lifetime),
    startScript: (script: string, ...args: string[]) =>
      start({ name: 'script', host, command: process.execPath, args: ['--input-type=module', '-e', script, ...args] }, lifetime),
  }
}

describe('the machine’s network', { skip: whyNoLan() ?? false, timeout: HUNG_AFTER_MS }, () => {
  test('counts a program that dials the LAN of the demo', async (t) => {
    const machine = openMachine(t)
    const hosts = ['192.0.2.11', '2001:db8:1::11']
    await machine.startScript(DIAL, ...hosts).ended
    assert.deepEqual(machine.readLeaks(), { packets: 2, destinations: hosts })
  })

  test('gets no packet of the demo with --ui, whose page opens there and shows a lost node', async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'clarion-browser-'))
    t.after(() => rmSync(folder, { recursive: true }))
    const browser = join(folder, 'browser.cjs')
    writeFileSync(browser, BROWSER, { mode: 0o700 })
    const machine = openMachine(t)
    const demo = machine.startDemo(['--ui'], { BROWSER: browser })
    const address = await awaitPageAddress(demo)
    await demo.log.waitFor(({ text }) => text.includes('Type `pull n1`'), { what: 'the end of the last act', within: 180_000 })
    assert.match(readFileSync(`${browser}.html`, 'utf8'), /src="main\.js"/)

    const acts = demo.log.mark()
    const page = machine.startScript(FOLLOW_PAGE, address)
    // The page would still reach the speaker of an unplugged node through its socket, and take the node for dead only until its next line.
    demo.tell('pull n3')
    await demo.log.waitFor(({ text }) => text.includes('The cable of n3 is out'), {
      what: 'the pull',
      within: 60_000,
      since: acts,
    })
    process.kill(findSpeaker(demo.pid, 'n3') ?? assert.fail('the demo has no speaker on n3'), 'SIGKILL')
    // The page speaks of the node's pods only after it has dialled the node in vain.
    await page.log.waitFor(({ text }) => text.includes('pods on a lost node'), {
      what: 'the pods of a dead node',
      within: 60_000,
    })
    demo.tell('quit')
    assert.equal(await demo.ended, 'ended with code 0')
    assert.deepEqual(machine.readLeaks(), NO_LEAKS)
  })

  for (const args of OTHER_MODES) {
    const skip = args.includes('--bgp') && (whyNoRouter('bird') ?? false)
    test(`gets no packet of the demo with ${args[0] ?? 'no option'}`, { skip }, async (t) => {
      const machine = openMachine(t)
      assert.equal(await machine.startDemo(args).ended, 'ended with code 0')
      assert.deepEqual(machine.readLeaks(), NO_LEAKS)
    })
  }
})
