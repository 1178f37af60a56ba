import type { Configuration, EndpointView, NodeView, ServiceKey, ServiceView } from '../facts.ts'

/**
 * All facts for a decision about announcing, except which speakers are alive. That changes fastest, so the speaker's worker thread, which
 * hears the gossip, applies it to the candidates itself.
 */
export interface AnnounceFacts {
  readonly services: ReadonlyMap<ServiceKey, ServiceView>
  /** The EndpointSlices of each Service. */
  readonly endpoints: ReadonlyMap<ServiceKey, readonly EndpointView[]>
  readonly nodes: ReadonlyMap<string, NodeView>
  readonly config: Configuration
  /** The flag --lb-class: only Services of this class are announced. If it is undefined, only those without a class are. */
  readonly lbClass: string | undefined
  /** The speakers run without gossip, so no member list shows which of them are alive. */
  readonly withoutGossip?: boolean | undefined
  /** The flag --ignore-exclude-lb: nodes announce despite the label node.kubernetes.io/exclude-from-external-load-balancers. */
  readonly ignoreExcludeLB: boolean
}
