/** Why an IP came to its owner, as a ServiceL2Status stores it: `MemberLost n2`. The commands of later releases read it. */

export interface LastMove {
  /** The reason of the move, which is one word. */
  readonly because: string
  /** The node from which the IP came. */
  readonly member: string
}

export const writeLastMove = ({ because, member }: LastMove): string => `${because} ${member}`

export function readLastMove(text: string | undefined): LastMove | undefined {
  const [because, member] = text?.split(' ') ?? []
  return because === undefined || member === undefined ? undefined : { because, member }
}
