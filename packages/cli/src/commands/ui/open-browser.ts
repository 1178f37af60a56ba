/**
 * Opens the page in the user's browser. The page's address has a secret, and all users of a machine can read command lines. So the browser
 * gets a file that only this user can read, and that file leads to the address.
 */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/** Each program opens an address in the user's browser. */
const OPENERS: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
}

/** The browser has a process group of its own, so that Ctrl-C does not close it. */
export function openBrowser(address: string, onFailure: () => void): void {
  const [program = 'xdg-open', ...words] = process.env.BROWSER ? [process.env.BROWSER] : (OPENERS[process.platform] ?? [])
  try {
    spawn(program, [...words, writeRedirect(address)], { stdio: 'ignore', detached: true })
      .on('error', onFailure)
      .on('exit', (code) => code === 0 || onFailure())
      .unref()
  } catch {
    onFailure() // The temporary folder can be read-only, as in a container.
  }
}

/** Returns the URL of the file, which lasts until this process ends. Only the owner can enter a folder of mkdtemp. */
function writeRedirect(address: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-ui-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const file = join(folder, 'open.html')
  const escaped = address.replaceAll(/[&"<]/g, (character) => `&#${character.charCodeAt(0)};`)
  writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0; url=${escaped}">\n`, { mode: 0o600 })
  return pathToFileURL(file).href
}
