/**
 * Runs a command as root in a second kernel, User-Mode Linux, which has bonds, VLANs, VRFs, Open vSwitch, IPVS and cgroup v2:
 * `guest.ts COMMAND…`. The guest has no network card, and sees the files of this machine read-only. Output and exit code are the command's.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statfsSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { ensure, JUDGES, LAB_NEEDS, type Requirement } from '@clarion/lab/machine/requirements'
import { SYSTEM_ENV } from '@clarion/lab/machine/run'

const NEEDS: readonly Requirement[] = [
  { command: 'linux.uml', apt: 'user-mode-linux' },
  { command: 'modprobe', apt: 'kmod' },
]
const MODULES = '/usr/lib/uml/modules'
/** The guest's memory is a file in this folder. */
const MEMORY_FOLDER = '/dev/shm'
const MEMORY_MIB = 1_024
const LONGEST_RUN_S = 900
const LONGEST_TRIAL_MS = 60_000

/** The words before a command that runs in a guest. */
export const IN_GUEST = [process.execPath, '--disable-warning=ExperimentalWarning', import.meta.filename] as const

/** Installs what a guest needs and boots one. Returns a sentence if that fails. */
export function whyNoGuest(): string | undefined {
  if (process.platform !== 'linux' || process.arch !== 'x64') return 'User-Mode Linux needs Linux on amd64.'
  const missing = ensure([...LAB_NEEDS, ...JUDGES, ...NEEDS], console.error)
  if (missing !== undefined) return missing
  const { bavail, bsize } = statfsSync(MEMORY_FOLDER)
  if (bavail * bsize < MEMORY_MIB * 2 ** 20) return `The second kernel needs ${MEMORY_MIB} MiB in ${MEMORY_FOLDER}.`
  const [node, ...words] = IN_GUEST
  const { status, stdout, stderr } = spawnSync(node, [...words, 'modprobe', 'bonding'], {
    encoding: 'utf8',
    timeout: LONGEST_TRIAL_MS,
  })
  return status === 0 ? undefined : `The second kernel does not run here: ${findCause(stdout + stderr)}`
}

/** The cause of a panic stands before it, and a long trace follows it. */
function findCause(output: string): string {
  const lines = output.trim().split(/\s*\n/)
  const panic = lines.findIndex((line) => line.includes('Kernel panic'))
  return (panic < 0 ? lines : lines.slice(0, panic + 1)).slice(-3).join(' ')
}

/** Returns the path of the library that lets the kernel boot on a CPU with AMX. */
function compilePreload(folder: string): string {
  const library = join(folder, 'large-registers.so')
  execFileSync('cc', ['-O2', '-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'large-registers.c'), '-ldl'])
  return library
}

const quote = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`

/** The first process of the guest. It may write only to /run, to `folder`, and to the folder of the lane's tally. */
function initScript(folder: string, command: readonly string[]): string {
  const tally = process.env.CLARION_TALLY
  const writable = [folder, ...(tally === undefined ? [] : [dirname(tally)])].map(quote)
  const variables = Object.entries(SYSTEM_ENV).filter(([name]) => /^(PATH|CLARION_\w+)$/.test(name))
  return `#!/bin/sh
export HOME=/run TMPDIR=/run ${variables.map(([name, value = '']) => `${name}=${quote(value)}`).join(' ')}
[ -e /dev/null ] || mount -t devtmpfs dev /dev
mount -t proc proc /proc; mount -t sysfs sys /sys; mount -t cgroup2 cgroup /sys/fs/cgroup; mount -t tmpfs run /run
exec </dev/tty1 >/dev/tty1 2>&1
for folder in ${writable.join(' ')}; do mount -t hostfs -o "$folder" none "$folder"; done
PATH=${quote(folder)}:$PATH
command -v modprobe >/proc/sys/kernel/modprobe
modprobe ipv6; ip link set lo up; stty -onlcr
cd ${quote(process.cwd())}
{ ${command.map(quote).join(' ')}; echo $? >${quote(join(folder, 'code'))}; } </dev/null 2>&1 | cat
sync; echo o >/proc/sysrq-trigger; sleep 9
`
}

async function runInGuest(command: readonly string[]): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-guest-'))
  try {
    mkdirSync(join(folder, 'lib'))
    symlinkSync(MODULES, join(folder, 'lib', 'modules'))
    writeFileSync(join(folder, 'modprobe'), `#!/bin/sh\nexec /sbin/modprobe -d ${quote(folder)} "$@"\n`, { mode: 0o755 })
    writeFileSync(join(folder, 'init'), initScript(folder, command), { mode: 0o755 })
    const root = ['rootfstype=hostfs', 'root=/dev/root', 'rootflags=/', 'ro', `init=${join(folder, 'init')}`]
    const kernel = [
      'linux.uml',
      `mem=${MEMORY_MIB}M`,
      `uml_dir=${folder}`,
      ...root,
      'quiet',
      'loglevel=4',
      'con=null',
      'con0=null,fd:2', // the kernel's errors
      'con1=null,fd:1', // the command's output
    ]
    // The kernel signals its whole process group when it ends, so it gets one of its own.
    const guest = spawn('setpriv', ['--pdeathsig', 'TERM', 'timeout', '-k', '3', String(LONGEST_RUN_S), ...kernel], {
      detached: true,
      env: { ...SYSTEM_ENV, TMPDIR: MEMORY_FOLDER, LD_PRELOAD: `${compilePreload(folder)} ${SYSTEM_ENV.LD_PRELOAD ?? ''}` },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    guest.stdout.pipe(process.stdout, { end: false })
    const kernelErrors = text(guest.stderr)
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => guest.kill())
    await once(guest, 'close')
    const code = join(folder, 'code')
    if (existsSync(code)) return Number.parseInt(readFileSync(code, 'utf8'), 10)
    console.error(await kernelErrors)
    return 1
  } finally {
    rmSync(folder, { recursive: true })
  }
}

if (import.meta.main) process.exitCode = await runInGuest(process.argv.slice(2))
