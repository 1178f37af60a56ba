/** Debian's NetworkManager and dhcpcd on a host of a LAN. They see only its interfaces, and cannot change the settings of this machine. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { eventually } from '@clarion/lab/machine/eventually'
import type { Lifetime } from '@clarion/lab/machine/lifetime'
import { type Program, start } from '@clarion/lab/machine/processes'
import { ensure, thisMachine } from '@clarion/lab/machine/requirements'
import { run, succeeds } from '@clarion/lab/machine/run'
import { findPrivileges } from '@clarion/lab/network/privileges'
import type { Host } from '@clarion/lab/network/topology'

/** These packages have the programs, and no service. */
const NEEDS = [
  { command: 'dhcpcd', apt: 'dhcpcd-base' },
  { command: 'dbus-daemon', apt: 'dbus-daemon' },
]
const UNPACKED = cacheFolder('network-manager')
const [NETWORK_MANAGER, NMCLI] = [join(UNPACKED, 'usr/sbin/NetworkManager'), join(UNPACKED, 'usr/bin/nmcli')]

/** Fetches the programs if it can, or says in one sentence why they cannot run here. */
export function whyNoDaemons(): string | undefined {
  if (findPrivileges().kind !== 'root') return 'dhcpcd changes to its own user, which needs root.'
  return ensure(NEEDS, console.error) ?? (succeeds(NMCLI, ['--version']) ? undefined : unpackNetworkManager())
}

/** An installed NetworkManager would take over this machine's interfaces, so only its libraries are installed. */
function unpackNetworkManager(): string | undefined {
  if (!succeeds('apt-get', ['--version'])) return 'NetworkManager is unpacked from its Debian package, which needs apt-get.'
  const failure = thisMachine.install(['libnm0']) // This also updates the lists of packages.
  if (failure !== undefined) return failure
  mkdirSync(UNPACKED, { recursive: true })
  run('sh', ['-ec', 'cd "$0"; apt-get download network-manager; dpkg --extract ./*.deb .; rm ./*.deb', UNPACKED])
  return thisMachine.install(run('apt-cache', ['depends', 'network-manager']).match(/(?<=Depends: )lib\S+/g) ?? [])
}

const OWN_FILES = [
  'mount -t tmpfs none /run',
  'mount -t tmpfs none /var/lib',
  'mount -o bind,ro /etc /etc',
  'mount -o remount,bind,ro /sys',
  'mkdir /run/profiles /var/lib/dhcpcd /var/lib/NetworkManager',
].join('; ')

/** The shell stays process 1, because a daemon that changes its user would not end with its parent. */
function startDaemon(host: Host, script: string, lifetime: Lifetime, env: NodeJS.ProcessEnv = {}): Program {
  const inside = ['unshare', '--mount', '--uts', '--pid', '--mount-proc', '--kill-child']
  const args = ['-ec', `${OWN_FILES}; ${script} 2>&1 & wait`]
  return start({ name: `daemon on ${host.name}`, host, inside, command: 'sh', args, env }, lifetime)
}

export const hasAddress = ({ ns, ip }: Host): boolean => run('ip', ['-n', ns, 'address', 'show', 'eth0']).includes(` ${ip}/`)
const removeAddresses = ({ ns }: Host): string => run('ip', ['-n', ns, '-4', 'address', 'flush', 'dev', 'eth0'])

/** Resolves when dhcpcd has checked and set the host's address. It defends a static address as it defends a lease. */
export async function startDhcpcd(host: Host, gateway: string, lifetime: Lifetime): Promise<Program> {
  removeAddresses(host)
  const settings = `-S ip_address=${host.ip}/24 -S routers=${gateway}`
  const dhcpcd = startDaemon(host, `dhcpcd -4 -B -c /bin/true -f /dev/null ${settings} eth0`, lifetime)
  await dhcpcd.log.waitFor(({ text }) => text.includes('adding default route'), { what: 'its address', within: 60_000 })
  return dhcpcd
}

/** Addresses are checked for a second, so that the check meets the probes of a silent node even on a busy machine. */
const SETTINGS = `[main]
plugins=keyfile
dns=none
rc-manager=unmanaged
hostname-mode=none
auth-polkit=false
no-auto-default=*
[keyfile]
path=/run/profiles
[connectivity]
enabled=false
[device]
managed=1
[logging]
audit=false
[connection]
ipv4.dad-timeout=1000
`

/** Resolves with its `nmcli` when the connection `lan` is up. */
export async function startNetworkManager(host: Host, gateway: string, lifetime: Lifetime): Promise<(words: string) => string> {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-nm-'))
  lifetime.onEnd(() => rmSync(folder, { recursive: true, force: true }))
  const bus = `unix:path=${folder}/bus`
  const policy = '<policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>'
  writeFileSync(join(folder, 'bus.xml'), `<busconfig><listen>${bus}</listen>${policy}</busconfig>`)
  writeFileSync(join(folder, 'settings'), SETTINGS)
  removeAddresses(host)
  const script = `dbus-daemon --config-file="$FOLDER/bus.xml" --fork; "$PROGRAM" --debug --config="$FOLDER/settings" --config-dir=/run/none`
  const daemon = startDaemon(host, script, lifetime, { DBUS_SYSTEM_BUS_ADDRESS: bus, FOLDER: folder, PROGRAM: NETWORK_MANAGER })
  await daemon.log.waitFor(({ text }) => text.includes('startup complete'), { what: 'its start', within: 60_000 })
  // NetworkManager looks up the process that calls it.
  const enter = [`--pid=/proc/${daemon.pid}/ns/pid_for_children`, `--net=/run/netns/${host.ns}`]
  const nmcli = (words: string): string =>
    run('nsenter', [...enter, 'env', `DBUS_SYSTEM_BUS_ADDRESS=${bus}`, NMCLI, ...words.split(' ')])
  const addresses = `ipv4.method manual ipv4.addresses ${host.ip}/24 ipv4.gateway ${gateway} ipv6.method link-local`
  nmcli(`connection add type ethernet ifname eth0 con-name lan ${addresses}`)
  nmcli('connection up lan')
  await eventually('NetworkManager to set the address', async () => hasAddress(host))
  return nmcli
}
