/** The messages and fixes for a pod of the controller or a speaker that does not run, or is not ready. */
import type { Words } from '../finding.ts'

const IMAGE_PULL_REASONS = ['ImagePullBackOff', 'ErrImagePull', 'ErrImageNeverPull', 'InvalidImageName']

/** Describes a container that does not run, by the kubelet's reason. */
export function describeStop(
  role: 'controller' | 'speaker',
  reason: string,
  { namespace, healthPort }: { readonly namespace: string; readonly healthPort: number },
): Words {
  const pods = `-n ${namespace} -l app.kubernetes.io/component=${role}`
  const describeCrashLoop = (how: string) => `its container ${how}, and waits for a restart (CrashLoopBackOff)`
  if (IMAGE_PULL_REASONS.includes(reason))
    return {
      message: 'its image cannot be pulled (ImagePullBackOff)',
      remedy: 'push or import the image, correct its name, or add the registry’s credentials to imagePullSecrets',
    }
  if (reason === 'OOMKilled')
    return {
      message: describeCrashLoop('ran out of memory'),
      remedy: `raise the memory limit in ${role}.resources, or in the LimitRange`,
    }
  // The controller and the speaker exit with code 0 when they are told to stop. The kubelet does that if the liveness probe
  // fails.
  if (reason === 'Completed')
    return {
      message: describeCrashLoop('was stopped by the kubelet'),
      remedy: `let the kubelet’s probes reach TCP port ${healthPort} of ${role === 'speaker' ? '127.0.0.1 in the node’s firewall' : 'the pod'}`,
    }
  if (reason === 'Error')
    return { message: describeCrashLoop('has failed'), remedy: `read its last log: kubectl logs ${pods} --previous` }
  return {
    message: `its container does not run (${reason})`,
    remedy: `read the events of the pod: kubectl describe pods ${pods}`,
  }
}

/**
 * Explains why a pod is not ready. `missing` has the lines of its /readyz. A line such as `Service: Unavailable` or `Service:
 * Forbidden` names a kind that the program cannot list or watch.
 */
export function describeUnready(missing: readonly string[]): Words {
  const forbidden = missing.filter((word) => word.endsWith(': Forbidden')).map((word) => word.split(':')[0])
  if (forbidden.length > 0)
    return {
      message: `it may not list ${forbidden.sort().join(', ')}`,
      remedy: 'give its account the roles of this release: apply the manifest or the chart again',
    }
  if (missing.some((word) => word.endsWith(': Unavailable') || word === 'LeaseNotReached'))
    return { message: 'it does not reach the API server', remedy: REACH_API_SERVER }
  return { message: missing.join(', '), remedy: 'if this lasts, read its log' }
}

/**
 * Explains the reason NotJoined. A speaker becomes ready after a few seconds even if no other speaker answers, so a lasting
 * NotJoined points to a gossip port that it cannot open.
 */
export const describeUnjoined = (port: number): Words => ({
  message: `it has not joined gossip (NotJoined). If this lasts, another program probably holds port ${port}`,
  remedy: 'read the error in its log, and stop that program, such as the speakers of OpenELB or PureLB, or Docker Swarm',
})

export const REACH_API_SERVER =
  'check the API servers, and that pods reach the Service default/kubernetes. Under a default-deny policy, set networkpolicies.enabled=true, and networkpolicies.apiPort to the API server’s port'
