// Installs Debian packages quietly. The setup needs this before there is a Node that reads TypeScript.
import { spawnSync } from 'node:child_process'

/** Debian starts these services when it installs their package, and at each boot. The tests start their own. */
const SERVICES = {
  bird2: 'bird',
  containerd: 'containerd',
  'docker-registry': 'docker-registry',
  frr: 'frr',
  gobgpd: 'gobgpd',
  keepalived: 'keepalived',
  openbgpd: 'openbgpd',
  'openvswitch-switch': 'openvswitch-switch',
}
/** apt-get is retried while another process has its lock, as is common just after a boot. */
const MOST_TRIES = 12

function runQuietly(command, ...args) {
  const PATH = `${process.env.PATH}:/usr/sbin:/sbin`
  const env = { ...process.env, PATH, LC_ALL: 'C', DEBIAN_FRONTEND: 'noninteractive', NEEDRESTART_SUSPEND: '1' }
  return spawnSync(command, args, { encoding: 'utf8', env, timeout: 600_000 })
}

/** Removes no package, and leaves no new service running. Returns the last words of apt-get if it failed. */
export function installDebianPackages(packages) {
  const isNew = (name) => !runQuietly('dpkg', '--status', name).stdout?.includes(' ok installed')
  const services = packages.filter(isNew).flatMap((name) => SERVICES[name] ?? [])
  const failure = runAptGet(packages)
  if (failure !== undefined) return failure
  for (const service of services) {
    runQuietly('service', service, 'stop')
    runQuietly('systemctl', 'disable', service)
    runQuietly('update-rc.d', service, 'disable')
  }
}

function runAptGet(packages) {
  for (let left = MOST_TRIES; ; left--) {
    const update = runQuietly('apt-get', 'update', '-qq')
    const { status, stderr } = runQuietly(
      'apt-get',
      'install',
      '-y',
      '-qq',
      '--no-remove',
      '--no-install-recommends',
      ...packages,
    )
    if (status === 0) return undefined
    if (left === 1 || !`${update.stderr}${stderr}`.includes('lock')) return stderr.trim().split('\n').at(-1)
    spawnSync('sleep', ['10'])
  }
}
