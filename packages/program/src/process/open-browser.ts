/**
 * Opens the web UI in the user's browser. Its URL contains a secret, and all users of a machine can read command lines. So the
 * browser is given a file that only this user can read, and that redirects to the URL.
 */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** The command that opens a URL in the default browser. Other platforms use xdg-open. */
const OPENERS: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
}

/** Starts the browser in its own process group, so that Ctrl-C does not close it. */
export function openBrowser(url: string, onFailure: () => void): void {
  const [program = 'xdg-open', ...args] = process.env.BROWSER ? [process.env.BROWSER] : (OPENERS[process.platform] ?? [])
  try {
    spawn(program, [...args, writeRedirect(url)], { stdio: 'ignore', detached: true })
      .on('error', onFailure)
      .on('exit', (code) => code === 0 || onFailure())
      .unref()
  } catch {
    onFailure() // The temporary folder can be read-only, as in a container.
  }
}

/**
 * Writes the redirecting file, and returns its URL. Only the owner can enter its folder, which is deleted when this process
 * exits.
 */
function writeRedirect(url: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-ui-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const file = join(folder, 'open.html')
  const escaped = url.replaceAll(/[&"<]/g, (character) => `&#${character.charCodeAt(0)};`)
  writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0; url=${escaped}">\n`, { mode: 0o600 })
  return pathToFileURL(file).href
}
