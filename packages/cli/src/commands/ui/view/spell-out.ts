/** The page writes reasons in words. Their names are for scripts and logs, and the commands print them. */

/** The reasons that say too little if they are only split into words. */
const WORDS: ReadonlyMap<string, string> = new Map([
  ['NoSpeaker', 'its speaker is not heard'],
  ['NoSpeakerAnnounces', 'not announced'],
  ['NoLocalEndpoints', 'no ready pod there'],
  ['NoEndpoints', 'no ready pod'],
  ['NodeLabeledExcludeBalancers', 'excluded by a label'],
  ['NotAutoAssign', 'only on request'],
  ['AddressResting', 'in cool-down'],
  ['MemberLost', 'node lost'],
  ['LinksCut', 'no carrier'],
  ['Returning', 'standby, ranks before the owner'],
  ['NetBoxAwaited', 'waits for NetBox'],
  ['IPNotAllowed', 'IP in no pool'],
])

/** Turns a name such as `HasRoom` into "has room". Abbreviations keep their capitals, and other texts stay as they are. */
export function spellOut(name: string): string {
  if (!/^[A-Z][A-Za-z]+$/.test(name)) return name
  const words = name.match(/IPs|[A-Z]+(?![a-z])|[A-Z][a-z]+/g) ?? []
  return WORDS.get(name) ?? words.map((word) => (/^[A-Z][a-z]+$/.test(word) ? word.toLowerCase() : word)).join(' ')
}

/** Spells out the names that the messages of the commands add in brackets, as in "not announced (NoEndpoints)". */
export const spellOutInBrackets = (message: string): string => message.replaceAll(/(?<= \()(?:[A-Z][a-z]*){2,}(?=\))/g, spellOut)
