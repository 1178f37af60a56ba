// How a script ends when the user must act. The set-up imports this file, so it is plain JavaScript.
import { accessSync, constants, existsSync } from 'node:fs'
import { dirname } from 'node:path'

/** Ends the program with one sentence that names the remedy. */
export function refuse(sentence) {
  console.error(sentence)
  process.exit(1)
}

/** A run with sudo leaves folders of root in a user's checkout. A folder that does not exist yet needs a writable parent. */
export function requireWritable(folder) {
  if (!existsSync(folder)) return requireWritable(dirname(folder))
  try {
    accessSync(folder, constants.W_OK)
  } catch {
    refuse(`You cannot write to ${folder}: work in a copy of the checkout, or run \`sudo chown -R "$(id -u)" .\` in its root.`)
  }
}
