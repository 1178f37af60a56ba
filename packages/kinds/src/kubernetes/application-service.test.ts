import { expect, test } from '@jest/globals'
import { readApplicationService } from './application-service.ts'

test.each([
  [{}, true, true],
  [{ type: 'ClusterIP', clusterIP: '10.96.0.7', internalTrafficPolicy: 'Cluster', publishNotReadyAddresses: false }, true, true],
  [{ type: 'NodePort' }, false, true],
  [{ clusterIP: 'None' }, true, false],
  [{ publishNotReadyAddresses: true }, true, false],
  [{ type: 'LoadBalancer', internalTrafficPolicy: 'Local' }, false, false],
  [{ type: 'LoadBalancer', externalTrafficPolicy: 'Cluster' }, false, true],
  [{ type: 'LoadBalancer', externalTrafficPolicy: 'Local' }, false, false],
  [{ type: 'NodePort', externalTrafficPolicy: 'Local' }, false, false],
])('a Service with %j', (spec, isClusterIp, hasInterchangeablePods) => {
  expect(readApplicationService({ spec })).toEqual({ view: { isClusterIp, hasInterchangeablePods } })
})

test('a malformed Service is refused', () => expect(readApplicationService({ spec: { clusterIP: 7 } })).toHaveProperty('invalid'))
