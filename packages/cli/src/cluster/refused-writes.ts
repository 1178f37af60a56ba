/** The words of `explain` and `doctor` for the writes of the controller that the cluster refuses. */
import { refusedWriteSentence } from '@clarion/core'

export const REFUSED_WRITE_REMEDY =
  'exempt the controller’s account from the webhook or policy that the message names, or give it the roles of this release'

export const describeRefusedWrite = (reason: string): string => `WriteRefused: ${refusedWriteSentence(reason)}`
