/** Realistic bugs, each planted by one replacement and noticed by the named tests. A new guard brings its own. */
import { ADMISSION_MUTANTS } from './admission.ts'
import { ALLOCATION_MUTANTS } from './allocation.ts'
import { ANNOUNCEMENT_MUTANTS } from './announcement.ts'
import { ANSWER_MUTANTS } from './answers.ts'
import { API_SERVER_MUTANTS } from './api-server.ts'
import { CALM_MUTANTS } from './calm.ts'
import { COMMAND_MUTANTS } from './command.ts'
import { CONFIGURATION_MUTANTS } from './configuration.ts'
import { CONFLICT_MUTANTS } from './conflicts.ts'
import { FAILOVER_MUTANTS } from './failover.ts'
import { FOLDER_MUTANTS } from './folder.ts'
import { GOSSIP_MUTANTS } from './gossip.ts'
import { INPUT_MUTANTS } from './input.ts'
import { LEADING_MUTANTS } from './leading.ts'
import { MARKING_MUTANTS } from './marking.ts'
import { MONITORING_MUTANTS } from './monitoring.ts'
import { NETBOX_MUTANTS } from './netbox.ts'
import { PAGE_MUTANTS } from './page.ts'
import { RESERVATION_MUTANTS } from './reserving.ts'
import { RESTING_MUTANTS } from './resting.ts'
import { ROUTE_MUTANTS } from './routes.ts'
import { SESSION_MUTANTS } from './sessions.ts'
import { SPEAKER_MUTANTS } from './speaker.ts'
import { STAND_IN_MUTANTS } from './stand-in.ts'

export interface Mutant {
  readonly name: string
  readonly file: string
  /** Occurs exactly once in the file. */
  readonly find: string
  readonly replace: string
  /** Patterns of test files: few and quick ones. */
  readonly tests: readonly string[]
}

export const MUTANTS: readonly Mutant[] = [
  ...ADMISSION_MUTANTS,
  ...ALLOCATION_MUTANTS,
  ...RESERVATION_MUTANTS,
  ...RESTING_MUTANTS,
  ...NETBOX_MUTANTS,
  ...CONFIGURATION_MUTANTS,
  ...LEADING_MUTANTS,
  ...FOLDER_MUTANTS,
  ...INPUT_MUTANTS,
  ...API_SERVER_MUTANTS,
  ...ANNOUNCEMENT_MUTANTS,
  ...FAILOVER_MUTANTS,
  ...CALM_MUTANTS,
  ...STAND_IN_MUTANTS,
  ...MARKING_MUTANTS,
  ...CONFLICT_MUTANTS,
  ...ROUTE_MUTANTS,
  ...SESSION_MUTANTS,
  ...SPEAKER_MUTANTS,
  ...GOSSIP_MUTANTS,
  ...COMMAND_MUTANTS,
  ...PAGE_MUTANTS,
  ...ANSWER_MUTANTS,
  ...MONITORING_MUTANTS,
]
