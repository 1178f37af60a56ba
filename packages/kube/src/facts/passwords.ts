import type { PasswordRead } from '@clarion/kinds'
import { pathOf, readPassword } from '@clarion/kinds'
import { type Follower, watchNamed } from '../watch/watch-named.ts'

export interface PasswordWatchOptions extends Follower {
  readonly namespace: string
  /** The map that the watches fill with BGP passwords, by the name of the Secret. */
  readonly passwords: Map<string, PasswordRead>
  readonly changed: () => void
}

/**
 * Returns a function that sets which Secrets are watched. Each has its own watch, so that a Role can restrict access by
 * `resourceNames`.
 */
export function createPasswordWatch({
  namespace,
  passwords,
  changed,
  ...follower
}: PasswordWatchOptions): (secrets: ReadonlySet<string>) => void {
  const stopWatches = new Map<string, () => void>()

  const watchSecret = (name: string) => {
    passwords.set(name, { fault: 'SecretNotRead' })
    const setPassword = (password: PasswordRead | undefined) => {
      if (password === undefined) passwords.delete(name)
      else passwords.set(name, password)
      changed()
    }
    const watch = watchNamed({ ...follower, path: pathOf('Secret', namespace), name, view: readPassword })
    return watch(setPassword, (trouble) => {
      // A password that was read earlier stays in use when its watch fails.
      const current = passwords.get(name)
      const isUnread = current !== undefined && 'fault' in current && current.fault === 'SecretNotRead'
      if (isUnread && trouble?.why === 'Forbidden') setPassword({ fault: 'SecretForbidden' })
    })
  }

  return (secrets) => {
    for (const [name, stop] of stopWatches) {
      if (secrets.has(name)) continue
      stop()
      stopWatches.delete(name)
      passwords.delete(name)
    }
    for (const name of secrets) if (!stopWatches.has(name)) stopWatches.set(name, watchSecret(name))
  }
}
