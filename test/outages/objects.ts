/** Reads the fields of Kubernetes objects that the operator and the judges look at. */
import { at, type PlainObject, textAt } from '@clarion/kinds'

export const nameOf = (object: unknown): string => textAt(object, 'metadata', 'name') ?? ''

export const listAt = (object: unknown, ...path: readonly string[]): readonly unknown[] => [at(object, ...path) ?? []].flat()

export const isLoadBalancer = (service: unknown): boolean => textAt(service, 'spec', 'type') === 'LoadBalancer'

/** The Services of these histories have IPv4 only. */
export const externalIpOf = (service: unknown): string | undefined =>
  textAt(listAt(service, 'status', 'loadBalancer', 'ingress')[0], 'ip')

export const annotationOf = (object: PlainObject | undefined, name: string): string | undefined =>
  textAt(object, 'metadata', 'annotations', name)
