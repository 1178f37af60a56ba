/** Parses and validates BFDProfiles. */

import { byText, type ConfigFault, faultAt, namesTwice } from '../fault.ts'
import type { BFDProfileSpec, ConfigObject } from '../objects.ts'
import type { BfdProfileView } from './bgp-config.ts'

/** Each row has a field of the spec, its minimum, its maximum, and the unit for messages. */
const RANGES = [
  ['receiveInterval', 10, 60_000, 'ms'],
  ['transmitInterval', 10, 60_000, 'ms'],
  ['detectMultiplier', 2, 255, ''],
  ['echoInterval', 10, 60_000, 'ms'],
  ['minimumTtl', 1, 254, ''],
] as const

/** Returns the profiles in order of name. One that has errors is included as it is written. */
export function readBfdProfiles(objects: readonly ConfigObject<BFDProfileSpec>[]): {
  readonly bfdProfiles: readonly BfdProfileView[]
  readonly faults: readonly ConfigFault[]
} {
  const sorted = objects.toSorted((a, b) => byText(a.name, b.name))
  return {
    bfdProfiles: sorted.map(viewOf),
    faults: [...sorted.flatMap(outOfRange), ...namesTwice(objects, 'BFDProfile', 'ProfileNameTwice')],
  }
}

/** Reports the values that are out of range. The API server rejects them already, but a folder of manifests has no such check. */
function outOfRange({ name, spec }: ConfigObject<BFDProfileSpec>): readonly ConfigFault[] {
  return RANGES.flatMap(([field, min, max, unit]) => {
    const value = spec[field]
    if (value === undefined || (value >= min && value <= max)) return []
    const range = `from ${min} to ${max}${unit === '' ? '' : ` ${unit}`}`
    const place = { object: `BFDProfile/${name}`, field: `spec.${field}` }
    return [faultAt(place, 'BFDValueOutOfRange', String(value), `invalid ${field} value ${value}, must be ${range}`)]
  })
}

function viewOf({ name, spec }: ConfigObject<BFDProfileSpec>): BfdProfileView {
  const { receiveInterval, transmitInterval, detectMultiplier, echoInterval, minimumTtl } = spec
  const { echoMode = false, passiveMode = false } = spec
  return { name, receiveInterval, transmitInterval, detectMultiplier, echoInterval, echoMode, passiveMode, minimumTtl }
}
