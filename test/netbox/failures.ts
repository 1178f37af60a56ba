/** Lets a controller or `clarion restore` fail at a write, and watches meanwhile that no address is doubled. */
import type { ServiceView } from '@clarion/core'
import type { Gate, Site } from './site.ts'

const RESTART_MS = 10

const mayShare = (a: ServiceView, b: ServiceView): boolean =>
  a.sharingKey !== '' && a.sharingKey === b.sharingKey && !a.ports.some((port) => b.ports.includes(port))

export interface Watch {
  readonly doubled: string[]
  /** The Services that lost all their addresses for a while. */
  readonly emptied: Set<string>
}

/** Before each write, `dies` says whether the controller dies instead. Another one then starts. */
export function watchWrites({ sim }: Site, dies: (effect: string) => boolean = () => false): Watch {
  const watch: Watch = { doubled: [], emptied: new Set() }
  sim.beforeEachEffect((effect) => {
    if (effect.do !== 'write-status' && !('address' in effect)) return true
    if (dies(effect.do)) {
      sim.clock.after(RESTART_MS, () => sim.startController())
      return false
    }
    const { services } = sim.facts
    const view = effect.do === 'write-status' ? services.get(effect.service) : undefined
    if (effect.do !== 'write-status' || view?.resourceVersion !== effect.resourceVersion) return true
    if (view.ips.length > 0 && effect.ips.length === 0) watch.emptied.add(view.name)
    const users = services.values().filter((other) => other !== view && other.ips.some((ip) => effect.ips.includes(ip)))
    for (const other of users) if (!mayShare(view, other)) watch.doubled.push(`${view.key} and ${other.key}: ${effect.ips}`)
    return true
  })
  return watch
}

/** Runs a command, and kills it after so many writes, or when it begins to wait. Resolves with whether a write was left undone. */
export function killAfterWrites(writes: number, run: (gate: Gate) => Promise<unknown>): Promise<boolean> {
  const killed = Promise.withResolvers<boolean>()
  let left = writes
  const gate: Gate = (what, request) => {
    if (what.startsWith('GET') || (what !== 'WAIT' && left-- > 0)) return request()
    killed.resolve(what !== 'WAIT')
    return new Promise(() => {})
  }
  return Promise.race([run(gate).then(() => false), killed.promise])
}
