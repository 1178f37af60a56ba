/** Advice must harm nobody: each Service keeps its IP, and its clients stay served. */
import assert from 'node:assert/strict'
import { listServices } from './row.ts'
import type { Site } from './site.ts'

export interface Bystander {
  readonly name: string
  readonly ip: string | undefined
  readonly isServed: boolean
}

/** Notes the state of all Services before a fix, except the one that the fix is meant to change. */
export async function noteBystanders(site: Site, except?: string): Promise<readonly Bystander[]> {
  const bystanders: Bystander[] = []
  // The client forgets its neighbours for each request, so the requests must not overlap.
  for (const name of listServices(site).filter((name) => name !== except))
    bystanders.push({ name, ip: site.stage.address(name), isServed: await site.isReached(name) })
  assert.ok(bystanders.length > 0, 'the row needs a second Service, which the fix could harm')
  return bystanders
}

export async function assertUnharmed(site: Site, bystanders: readonly Bystander[]): Promise<void> {
  for (const { name, ip, isServed } of bystanders) {
    if (ip !== undefined) assert.equal(site.stage.address(name), ip, `${name} keeps its IP`)
    if (isServed) assert.ok(await site.isReached(name), `the client still reaches ${name}`)
  }
}
