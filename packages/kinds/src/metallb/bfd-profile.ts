import type { BFDProfileSpec, ConfigObject } from '@clarion/core'
import * as z from 'zod'
import { int32, namespacedMeta, noStatus, viewConfig } from '../fields.ts'

const milliseconds = (description: string, byDefault: string) =>
  int32({ min: 10, max: 60_000 }).describe(`${description}, in milliseconds. The default is ${byDefault}.`).optional()

/** metallb.io/v1beta1 BFDProfile. Its CRD has no defaults: the BFD speaker chooses missing values. */
export const bfdProfileSchema = z
  .object({
    metadata: namespacedMeta,
    spec: z
      .object({
        receiveInterval: milliseconds('Shortest time between control packets that can be received', '300'),
        transmitInterval: milliseconds('Shortest time between control packets to send', '300'),
        detectMultiplier: int32({ min: 2, max: 255 })
          .describe('Missed packets after which the session is down. Absent: 3.')
          .optional(),
        echoInterval: milliseconds('The shortest interval at which the router may send echo packets', '50 if echoMode is set'),
        echoMode: z
          .boolean()
          .describe('Lets the router send echo packets; speakers send none. IPv4 and one hop only.')
          .optional(),
        passiveMode: z.boolean().describe('Waits for the peer to begin.').optional(),
        minimumTtl: int32({ min: 1, max: 254 })
          .describe('Lowest TTL of a packet that is taken, in a session over several hops.')
          .optional(),
      })
      .describe('Timers and modes.')
      .optional(),
    status: noStatus,
  })
  .describe('How BFD watches over BGP sessions that name this profile.')

export type BFDProfileObject = z.output<typeof bfdProfileSchema>

export function viewBfdProfile({ metadata, spec }: BFDProfileObject): ConfigObject<BFDProfileSpec> {
  return viewConfig({ metadata, spec: spec ?? {} })
}
