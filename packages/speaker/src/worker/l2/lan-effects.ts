/**
 * Performs the effects of the `Lan` rules of @clarion/heartbeat: probes for an address, repeated announcements, and reports of conflicts.
 *
 * These rules watch who else answers for an address, and never change which node is elected. election.ts calls this file. The rules know
 * links (interfaces) by index, and the responder by name.
 */
import type { LanEffect, Probe, ProbeAnswers } from '@clarion/heartbeat'
import type { Responder } from '@clarion/l2'
import type { FromWorker } from '../../protocol.ts'
import type { Links } from './links.ts'
import type { Signatures } from './signatures.ts'

export interface LanEffectDeps {
  readonly node: string
  readonly links: Pick<Links, 'at' | 'indexOf' | 'nameOf'>
  readonly responder: Pick<Responder, 'questions' | 'announcements'>
  readonly signatures: Pick<Signatures, 'sign'>
  readonly report: (message: FromWorker) => void
}

/**
 * Asks the LAN who answers for some addresses, and resolves with the MACs that do. A probe has one of two forms. `whoHas` asks as a client
 * would, and also counts the answers that a switch gives from its cache. `findConflicts` counts only those of the machines themselves,
 * which as a rule reach no client. The result maps each address to the answering MACs, each with the index of its link.
 */
export async function sendProbe({ purpose, scope, addresses, ofHosts }: Probe, deps: LanEffectDeps): Promise<ProbeAnswers> {
  const { node, links, responder, signatures } = deps
  const name = scope === 'all' ? undefined : links.nameOf(scope)
  const own = scope === 'all' ? undefined : links.at(scope)?.mac
  const isAsClient = name !== undefined && (purpose === 'speakers' || purpose === 'verification')
  const answers = await (isAsClient
    ? responder.questions.whoHas(addresses, name)
    : responder.questions.findConflicts(addresses, name, own && signatures.sign(node, own), ofHosts))
  return new Map(
    Array.from(answers, ([address, macs]) => [address, new Map(Array.from(macs, ([mac, link]) => [mac, links.indexOf(link)]))]),
  )
}

export function performLanEffect(effect: Exclude<LanEffect, { readonly do: 'probe' | 'review' }>, deps: LanEffectDeps): void {
  const { links, responder, report } = deps
  if (effect.do === 'repeat') {
    const link = effect.link === undefined ? undefined : links.nameOf(effect.link)
    if (effect.rounds === 'all') responder.announcements.repeat(effect.address, link)
    else responder.announcements.repeatOnce(effect.address, link)
  } else if (effect.do === 'report-conflict') {
    const { address, machine, policy } = effect
    const named = machine && { mac: machine.mac, link: links.nameOf(machine.link), ...(machine.node && { node: machine.node }) }
    report({ type: 'conflict', address, machine: named, policy })
  } else if (effect.do === 'report-declined') {
    report({ type: 'declined', address: effect.address, macs: effect.macs })
  } else if (effect.do === 'report-proxy') {
    report({ type: 'arp-proxy', mac: effect.mac, link: links.nameOf(effect.link), addresses: effect.addresses })
  } else {
    const { address, linkOwner, mac, link, times } = effect
    report({ type: 'announcement-ignored', address, linkOwner, mac, link: links.nameOf(link), times })
  }
}
