/** Finds unused rights: compares the rules of roles with the server's audit log. */

import { readFileSync } from 'node:fs'
import { at, isPlainObject, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { isServed } from '../kubernetes/oldest.ts'
import type { ApiServer } from '../support/apiserver.ts'

/** One verb on one resource, as a role gives it. */
export interface Right {
  /** `ClusterRole metallb-system:controller`. */
  readonly role: string
  /** The only namespace in which it applies. */
  readonly namespace: string | undefined
  readonly group: string
  /** With its subresource: `services/status`. */
  readonly resource: string
  readonly verb: string
  /** The only object for which it applies. */
  readonly name: string | undefined
}

/** One request as the audit log has it. */
export interface AuditedRequest {
  readonly user: string
  readonly agent: string
  readonly verb: string
  readonly namespace: string | undefined
  readonly group: string
  readonly resource: string
  readonly name: string | undefined
  readonly path: string
  readonly code: number
}

/** All rights of the roles, one by one. */
export function rightsOf(roles: readonly PlainObject[]): readonly Right[] {
  return roles
    .filter(({ kind }) => kind === 'Role' || kind === 'ClusterRole')
    .flatMap((role) => {
      const whole = { role: `${role.kind} ${textAt(role, 'metadata', 'name')}`, namespace: textAt(role, 'metadata', 'namespace') }
      return objects(role.rules).flatMap((rule) =>
        texts(rule.apiGroups).flatMap((group) =>
          texts(rule.resources).flatMap((resource) =>
            texts(rule.verbs).flatMap((verb) =>
              (rule.resourceNames === undefined ? [undefined] : texts(rule.resourceNames)).map((name) => ({
                ...whole,
                group,
                resource,
                verb,
                name,
              })),
            ),
          ),
        ),
      )
    })
}

/** Whether this request needed this right; the user is ignored. */
export function uses(asked: AuditedRequest, { namespace, group, resource, verb, name }: Right): boolean {
  const same = asked.group === group && asked.resource === resource && asked.verb === verb
  return same && (namespace === undefined || asked.namespace === namespace) && (name === undefined || asked.name === name)
}

/** Rights that none of these requests needed, as sentences. */
export function unused(rights: readonly Right[], asked: readonly AuditedRequest[]): readonly string[] {
  return rights
    .filter((right) => isServed(right.resource) && !asked.some((one) => uses(one, right)))
    .map(({ role, verb, group, resource, name }) => {
      const what = `${resource}${group === '' ? '' : `.${group}`}${name === undefined ? '' : ` ${name}`}`
      return `${role}: nobody needed to ${verb} ${what}`
    })
}

/** Requests that the server refused because of a missing right or an unknown token. */
export function unauthorizedRequests(asked: readonly AuditedRequest[]): readonly string[] {
  return asked
    .filter(({ code }) => code === 401 || code === 403)
    .map(({ user, agent, verb, path, code }) => `${code} for ${user || agent}: ${verb} ${path}`)
}

/** All requests so far, except for the administrator's. */
export function readAudit(server: ApiServer): readonly AuditedRequest[] {
  const lines = readFileSync(`${server.folder}/audit.log`, 'utf8').split('\n')
  return lines
    .filter((line) => line !== '')
    .map((line) => {
      const entry: unknown = JSON.parse(line)
      const [resource, part] = [textAt(entry, 'objectRef', 'resource') ?? '', textAt(entry, 'objectRef', 'subresource')]
      const code = at(entry, 'responseStatus', 'code')
      return {
        user: textAt(entry, 'user', 'username') ?? '',
        agent: textAt(entry, 'userAgent') ?? '',
        verb: textAt(entry, 'verb') ?? '',
        namespace: textAt(entry, 'objectRef', 'namespace'),
        group: textAt(entry, 'objectRef', 'apiGroup') ?? '',
        resource: part === undefined ? resource : `${resource}/${part}`,
        name: textAt(entry, 'objectRef', 'name'),
        path: textAt(entry, 'requestURI')?.split('?')[0] ?? '',
        code: typeof code === 'number' ? code : 0,
      }
    })
}

const texts = (list: unknown): readonly string[] => (Array.isArray(list) ? list.map(String) : [])
const objects = (list: unknown): readonly PlainObject[] => (Array.isArray(list) ? list.filter(isPlainObject) : [])
