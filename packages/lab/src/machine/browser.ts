/** The machine's Chromium, driven by Playwright, and `clarion ui` as a process. */
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { assertIsolated } from '../network/isolation.ts'
import type { Lifetime } from './lifetime.ts'
import { nodeProgram, type Program, start } from './processes.ts'
import { ensure } from './requirements.ts'
import { run } from './run.ts'

const CLARION = join(import.meta.dirname, '..', '..', '..', '..', 'dist', 'clarion.mjs')

/** Installs Chromium if it can, or says in one sentence that it is missing. */
export const whyNoBrowser = (): string | undefined => ensure([{ command: 'chromium', apt: 'chromium' }], console.error)

/** Starts Chromium. It throws unless this network namespace is isolated, because a browser contacts its vendor unasked. */
export async function openBrowser(): Promise<Browser> {
  assertIsolated()
  const { chromium } = await import('playwright-core')
  const executablePath = run('sh', ['-c', 'command -v chromium']).trim()
  return chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic', '--no-proxy-server'] })
}

/** Resolves with the address that `clarion ui` prints. */
export async function awaitPageAddress({ log }: Program): Promise<string> {
  const { text } = await log.waitFor((line) => line.text.includes('The page is at'), {
    what: 'the address of the page',
    within: 180_000,
  })
  return text.slice(text.indexOf('http://'))
}

export interface RunningUi extends Program {
  readonly address: string
}

export async function startUi(args: readonly string[], lifetime: Lifetime, env: NodeJS.ProcessEnv = {}): Promise<RunningUi> {
  const open = env.BROWSER === undefined ? ['--no-open'] : []
  const program = start({ name: 'clarion ui', env, ...nodeProgram(CLARION, ['ui', ...open, ...args]) }, lifetime)
  return { ...program, address: await awaitPageAddress(program) }
}
