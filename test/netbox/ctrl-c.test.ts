/** `clarion restore` as a process that gets real signals. A server on loopback answers for a simulated cluster without a controller. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ApiRequest } from '@clarion/kube'
import { expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { mergePatch } from '../../packages/kinds/src/plain.ts'
import { ROOT } from '../../scripts/tools.ts'
import { serviceYaml } from '../sim/manifests.ts'
import { movesIn, rebuild } from './rebuilt-site.ts'
import { answerFromFolder, type Site } from './site.ts'

const CLARION = join(ROOT, 'packages', 'cli', 'src', 'main.ts')
const LONGEST_MS = 120_000

/** Returns undefined for an object that does not exist. */
async function answer(request: IncomingMessage, { sim }: Site): Promise<unknown> {
  const { method, url: path = '' } = request
  if (method === 'GET' && !path.includes('s?')) return undefined
  if (path.includes('/services?')) {
    const items = Array.from(sim.folder.facts.services.values(), ({ key, uid, ips }) =>
      mergePatch(
        parse(
          serviceYaml(key, { status: ips, spec: { clusterIP: '10.96.0.1', clusterIPs: ['10.96.0.1'], ipFamilies: ['IPv4'] } }),
        ),
        { metadata: { uid: uid ?? '', resourceVersion: '1' } },
      ),
    )
    return { metadata: { resourceVersion: '1' }, items }
  }
  const body = method === 'GET' ? undefined : JSON.parse(await text(request))
  const answered = answerFromFolder({ method, path: method === 'PATCH' ? path.split('?')[0] : path, body } as ApiRequest, sim)
  return answered.ok ? answered.body : undefined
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
      const body = await answer(request, site)
      if (request.method === method && !child.killed) child.kill('SIGINT')
      response.writeHead(body === undefined ? 404 : 200).end(JSON.stringify(body ?? { reason: 'NotFound' }))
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
