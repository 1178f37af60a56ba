import type { ReservationView } from '@clarion/core'
import * as z from 'zod'
import {
  clusterMeta,
  condition,
  dnsLabel,
  identityOf,
  immutable,
  int32,
  labelSelector,
  listMap,
  timestamp,
  validations,
} from '../fields.ts'
import { BACKUP, readBackup } from './backup.ts'
import { NETBOX_REPORT, readNetBoxReport } from './netbox-report.ts'

const atomic = { 'x-kubernetes-list-type': 'atomic' }
const MAX_RANGE_LENGTH = 95 // two IPv6 addresses of 45 characters, a dash, spaces
export const MAX_RESERVED_ADDRESSES = 256
const MAX_ENTRIES = 64
const MAX_CHOSEN_PER_FAMILY = 16

/**
 * One entry of `spec.addresses`. The CEL rule checks only the syntax, and leaves errors such as a reversed range to the
 * controller.
 */
const addressEntry = z
  .string()
  .max(MAX_RANGE_LENGTH)
  .meta(
    validations({
      rule: `self.contains('-') ? self.split('-').all(end, isIP(end.trim())) : isIP(self) || isCIDR(self)`,
      message: 'must be an address, a range (192.0.2.40-192.0.2.49) or a CIDR',
    }),
  )

const service = { namespace: dnsLabel.describe('Its namespace.'), name: dnsLabel.describe('Its name.') }

const allowEntry = z
  .object({
    namespaces: z.array(dnsLabel).min(1).max(MAX_ENTRIES).meta(atomic).describe('Names of namespaces.').optional(),
    namespaceSelector: labelSelector.describe('Labels of namespaces. An empty selector matches all.').optional(),
    serviceSelector: labelSelector.describe('Labels of Services. Needs namespaces or a namespaceSelector.').optional(),
  })
  .meta(
    validations({
      rule: 'has(self.namespaces) || has(self.namespaceSelector)',
      message: 'needs namespaces or a namespaceSelector: the labels of a Service alone must not give it an address',
    }),
  )

const fromPool = z
  .object({
    pool: z.string().min(1).max(253).describe('An IPAddressPool.'),
    ipv4: int32({ min: 0, max: MAX_CHOSEN_PER_FAMILY }).describe('How many IPv4 addresses.').optional(),
    ipv6: int32({ min: 0, max: MAX_CHOSEN_PER_FAMILY }).describe('How many IPv6 addresses.').optional(),
  })
  .meta(
    validations(
      {
        rule: '(has(self.ipv4) ? self.ipv4 : 0) + (has(self.ipv6) ? self.ipv6 : 0) > 0',
        message: 'must request at least one address',
      },
      ...immutable('the addresses are chosen once: create another reservation')['x-kubernetes-validations'],
    ),
  )

const STATES = ['Free', 'Bound', 'HeldByOther', 'OutsidePools'] as const

const status = z.object({
  chosen: z.array(z.string()).meta(atomic).describe('The addresses chosen by fromPool. They do not change.').default([]),
  heldBy: z.string().describe('Summary of the Services that have its addresses.').optional(),
  addresses: z
    .array(
      z.object({
        address: z.string().describe('An address, or an entry of more than one as it is written.'),
        state: z
          .enum(STATES)
          .describe('Free, Bound (a Service that may have it has it), HeldByOther, or OutsidePools (no pool contains it).'),
        holder: z.object(service).describe('The Service that has it, or the first of several.').optional(),
      }),
    )
    .meta(atomic)
    .describe('At most a hundred addresses. For a range or CIDR, only those in use are listed.')
    .default([]),
  conditions: z
    .array(condition)
    .meta(listMap('type'))
    .describe('Ready: the reservation is in force. Conflict: an exclusion or an older reservation has some of its addresses.')
    .default([]),
})

/**
 * clarion.dev/v1alpha1 AddressReservation: the Services that may have an address, or none. folder/src/manifests/server-rules.ts
 * repeats the CEL rules of this file, so change both together.
 */
export const addressReservationSchema = z
  .object({
    metadata: clusterMeta,
    spec: z
      .object({
        mode: z
          .enum(['Static', 'Exclude'])
          .describe('Static: only the Services below can have the addresses. Exclude: no Service can.'),
        addresses: z
          .array(addressEntry)
          .min(1)
          .max(MAX_RESERVED_ADDRESSES)
          .meta(atomic)
          .describe('Addresses, ranges and CIDRs of both families.')
          .optional(),
        fromPool: fromPool.describe('Instead of addresses: how many to choose from a pool, once.').optional(),
        allow: z
          .array(allowEntry)
          .max(MAX_ENTRIES)
          .meta(atomic)
          .describe('Services that may request the addresses. One entry must match, with everything it says.')
          .optional(),
        autoBind: z
          .array(z.object(service))
          .max(MAX_ENTRIES)
          .meta(atomic)
          .describe('Services that get an address of the reservation without a request.')
          .optional(),
        // This is a field of its own, and not a nameless entry of autoBind, which older releases could not parse after a
        // rollback.
        autoBindNamespaces: z
          .array(dnsLabel)
          .max(MAX_ENTRIES)
          .meta(atomic)
          .describe('Namespaces whose Services get an address of the reservation without a request.')
          .optional(),
        expires: timestamp.describe('After this time no Service gets the addresses. Services that have one keep it.').optional(),
      })
      .meta(
        validations(
          { rule: 'has(self.addresses) != has(self.fromPool)', message: 'needs either addresses or fromPool' },
          {
            rule: `self.mode == 'Static' || (!has(self.allow) && !has(self.autoBind) && !has(self.expires))`,
            message: 'allow, autoBind and expires are for mode Static',
          },
          { rule: `self.mode == 'Static' || !has(self.autoBindNamespaces)`, message: 'autoBindNamespaces is for mode Static' },
        ),
      )
      .describe('The addresses, and the Services that may have them.'),
    status: status.describe('Written by the controller.').optional(),
  })
  .describe('Reserves addresses for certain Services, or excludes them.')

export type AddressReservationObject = z.output<typeof addressReservationSchema>

/**
 * Builds the view of a reservation. From the status it takes only `chosen`, the IPs that the controller has picked for
 * `fromPool`. If the status has none, they come from the backup annotation.
 */
export function viewReservation({ metadata, spec, status }: AddressReservationObject): ReservationView {
  const chosen = status?.chosen.length ? status.chosen : restoredChoice({ metadata, spec })
  const netbox = readNetBoxReport(metadata.annotations[NETBOX_REPORT])
  return { ...identityOf(metadata), spec, chosen, ...(netbox && { netbox }) }
}

/** Returns the value of the annotation that preserves the chosen IPs in backups, which drop the status. */
export function choiceBackup({ name, spec }: Pick<ReservationView, 'name' | 'spec'>, chosen: readonly string[]): string {
  return JSON.stringify({ reservation: name, fromPool: spec.fromPool, chosen })
}

const choiceBackupSchema = z.object({ chosen: z.array(z.string()).max(2 * MAX_CHOSEN_PER_FAMILY) })

/** Reads the chosen IPs from the backup annotation. It is ignored if the name or `fromPool` differs, as in a copied manifest. */
function restoredChoice({ metadata: { name, annotations }, spec }: AddressReservationObject): readonly string[] {
  const chosen = readBackup(annotations[BACKUP], choiceBackupSchema)?.chosen ?? []
  // This compares JSON as text. Reordering the keys in `choiceBackup` or in the schema `fromPool` would void existing backups.
  return annotations[BACKUP] === choiceBackup({ name, spec }, chosen) ? chosen : []
}
