/** `clarion restore` as a process that gets real signals. A server on loopback answers for a simulated cluster without a controller. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ServerAnswer } from '@clarion/lab/sim/api/server'
import { expect, test } from '@jest/globals'
import { ROOT } from '../../scripts/tools.ts'
import { movesIn, rebuild } from './rebuilt-site.ts'
import type { Site } from './site.ts'

const CLARION = join(ROOT, 'packages', 'cli', 'src', 'main.ts')
const LONGEST_MS = 120_000

async function answer(request: IncomingMessage, { sim }: Site): Promise<ServerAnswer> {
  const { method = '', url: path = '', headers } = request
  const body = method === 'GET' ? undefined : JSON.parse(await text(request))
  return sim.api.server.answer({ method, path, body, contentType: headers['content-type'] })
}

const kubeconfigFor = (port: number): object => ({
  'current-context': 'lab',
  contexts: [{ name: 'lab', context: { cluster: 'lab', user: 'lab' } }],
  clusters: [{ name: 'lab', cluster: { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true } }],
  users: [{ name: 'lab', user: {} }],
})

/** Restores two swapped Services and a missing one, and presses Ctrl-C during the first request with this method. */
async function interruptAt(method: 'POST' | 'PATCH', ...flags: readonly string[]) {
  const { site, saved, create } = await rebuild('web mail dns')
  await create('mail web')
  site.sim.stopController()
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const folder = mkdtempSync(join(tmpdir(), 'clarion-restore-'))
  try {
    writeFileSync(join(folder, 'config'), JSON.stringify(kubeconfigFor((server.address() as AddressInfo).port)))
    const words = [CLARION, 'restore', '-', '--kubeconfig', 'config', '-o', 'json', ...flags]
    const child = spawn(process.execPath, words, { cwd: folder, env: {}, timeout: LONGEST_MS })
    child.stdin.end(saved.map(({ object }) => JSON.stringify(object)).join('\n---\n'))
    server.on('request', async (request, response) => {
      const { status, body } = await answer(request, site)
      if (request.method === method && !child.killed) child.kill('SIGINT')
      response.writeHead(status).end(JSON.stringify(body))
    })
    const [[code, signal], stdout, stderr] = await Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)])
    return { end: code ?? signal, stdout, stderr, moves: movesIn(site) }
  } finally {
    server.close()
    rmSync(folder, { recursive: true })
  }
}

test(
  'Ctrl-C withdraws the moves that --move has ordered, and the command reports them',
  async () => {
    const { stdout, ...result } = await interruptAt('PATCH', '--move')
    expect(result).toEqual({ end: 130, moves: [], stderr: expect.stringContaining('shop/mail') })
    expect(JSON.parse(stdout).interruption).toEqual({ withdrawn: ['shop/mail', 'shop/web'], unfinished: [] })
  },
  LONGEST_MS,
)

test(
  'Ctrl-C ends a dry run at once',
  async () => {
    expect(await interruptAt('POST', '--move', '--dry-run')).toMatchObject({ end: 'SIGINT', stdout: '' })
  },
  LONGEST_MS,
)
