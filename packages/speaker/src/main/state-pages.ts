/** `/state`, `/explain?service=NS/NAME` and `/metrics` as pages of the health port. */
import type { Page } from '@clarion/program'
import type { Registry } from 'prom-client'
import type { State } from './state.ts'

export const statePages = (state: State, metrics: Pick<Registry, 'getMetricsAsJSON'>): Readonly<Record<string, Page>> => ({
  '/state': () => ({ status: 200, body: state.speaker() }),
  // This page has only the `clarion_` metrics. It stays small, because none of them has a series for each address.
  '/metrics': async () => ({
    status: 200,
    body: (await metrics.getMetricsAsJSON()).filter(({ name }) => name.startsWith('clarion_')),
  }),
  '/explain': (query) => {
    const service = query.get('service') ?? ''
    if (!/^[^/]+\/[^/]+$/.test(service)) return { status: 400, body: { error: 'add ?service=NAMESPACE/NAME' } }
    const body = state.service(service)
    return body === undefined ? { status: 404, body: { error: 'this speaker does not know the Service' } } : { status: 200, body }
  },
})
