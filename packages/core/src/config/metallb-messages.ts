/**
 * The messages in a ConfigurationState's errorSummary. For errors that pass admission, such as a reference to a missing object, tools
 * compare the whole message with MetalLB's. The log has our own messages, which name the field.
 */
import type { ConfigFault } from './fault.ts'

export function stateMessage({ fault, object, entry, message }: ConfigFault): string {
  const name = object.slice(object.indexOf('/') + 1)
  if (fault === 'ProfileUnknown') return `peer ${name} referencing non existing bfd profile ${entry}`
  if (fault === 'CommunityUnknown')
    return `invalid community format: ${entry}\ninvalid community ${JSON.stringify(entry)} in BGP advertisement`
  if (fault === 'PeerTwice')
    return `peer ${entry} already exists, FRR mode doesn't support duplicate BGPPeers selecting the same node`
  return message
}

/**
 * What is wrong with a peer's password Secret: it is `missing`, has the wrong `type`, has no key `password`, or the speaker lacks the
 * `right` to read it.
 */
type SecretLack = 'missing' | 'type' | 'password' | 'right'

export function passwordMessage(peer: string, namespace: string, secret: string, lack: SecretLack): string {
  const cause = {
    missing: `secret ref not found for peer config "${namespace}"/"${peer}"`,
    type: `secret type mismatch on "${namespace}"/"${secret}", type "kubernetes.io/basic-auth" is expected `,
    password: `password not specified in the secret "${namespace}"/"${secret}"`,
    right: `the speaker may not read the secret "${namespace}"/"${secret}"`,
  }[lack]
  return `parsing peer ${peer} ${cause}\nfailed to parse peer ${peer} password secret`
}
