/** The two images of frr-k8s. Its programs are built once from its Go module, and this machine's FRR stands in for FRR's image. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { ensure } from '@clarion/lab/machine/requirements'
import { run } from '@clarion/lab/machine/run'
import type { TarEntry } from '@clarion/program'
import { whyNoFrrMode } from '../apiserver/metallb/bgp-stage.ts'
import { metallbModule } from '../apiserver/metallb/module.ts'
import { buildGo, downloadGoModule } from '../apiserver/support/build-go.ts'
import type { KubeCluster } from './cluster.ts'
import { imageOfLayers, type Layer, layer } from './images.ts'
import { bringImage } from './metallb.ts'

const MODULE = 'github.com/metallb/frr-k8s'
/** The tested release of MetalLB names this one. */
const VERSION = 'v0.0.27'
const SUM = 'h1:ubNUtE2ZBy5AZ5mpPsta2qp1bjByw9OTpO0l96ei3ow='
/** The name of each program in the image, and of its Go package. */
const PROGRAMS = {
  'frr-k8s': 'frr-k8s-controller',
  'frr-metrics': 'metrics',
  'frr-status': 'status',
  statuscleaner: 'statuscleaner',
}

const download = (): string => downloadGoModule(`${MODULE}@${VERSION}`, SUM)
const pathOf = (name: string): string => cacheFolder('frr-k8s', VERSION, name)

export const whyNoFrrK8s = (): string | undefined => whyNoFrrMode() ?? ensure([{ command: 'tini', apt: 'tini' }], console.error)

/** MetalLB's module requires frr-k8s. A build from there reuses the compiled libraries, which saves minutes. */
export async function buildFrrK8s(progress: (line: string) => void): Promise<void> {
  download() // The image needs a script from the module, and is packed without a network.
  const { source } = await metallbModule(progress)
  for (const name of Object.values(PROGRAMS))
    await buildGo(
      { name: `frr-k8s' ${name}`, module: source, package: `${MODULE}/cmd/${name}`, ldflags: '-s -w', output: pathOf(name) },
      progress,
    )
}

/** The images get the names that `manifest` has for them. */
export async function bringFrrK8s(cluster: KubeCluster, manifest: string): Promise<void> {
  const frr = packFrr()
  const programs = Object.entries(PROGRAMS).map(([file, name]) => layer(file, pathOf(name)))
  const reloader = layer('frr-reloader.sh', join(download(), 'cmd', 'reloader', 'frr-reloader.sh'))
  for (const name of new Set(manifest.match(/(?<=image: )\S+\/frr(-k8s)?:\S+/g)))
    await bringImage(cluster, imageOfLayers(name, name.includes('frr-k8s') ? [frr, reloader, ...programs] : [frr]))
}

const BINARIES = [
  '/usr/bin/{bash,cat,chmod,chown,cp,date,dirname,env,flock,grep,id,install,kill,python3,rm,sed,sh,sleep,timeout,tini,touch,vtysh}',
  '/usr/lib/frr/{bfdd,bgpd,staticd,watchfrr,zebra}',
  '/usr/lib/*/security/pam_permit.so',
  '/usr/lib/*/libgcc_s.so.1',
]
const SCRIPTS = ['/usr/lib/frr/*.{sh,py}', '/usr/lib/python3.*/{,*/}*.py', '/usr/lib/python3.*/lib-dynload/*']
const TEXTS = {
  'etc/passwd': 'root:x:0:0::/:/bin/sh\nfrr:x:100:101::/:/bin/sh\n',
  'etc/group': 'root:x:0:\nfrr:x:101:\nfrrvty:x:102:frr\n',
  'etc/pam.d/frr': 'auth sufficient pam_permit.so\naccount sufficient pam_permit.so\n',
  'tmp/.keep': '',
  'var/log/frr/.keep': '',
  'usr/lib/frr/docker-start': '#!/bin/sh\nexec /usr/lib/frr/watchfrr zebra bgpd staticd bfdd\n',
}
const LINKS = { bin: 'usr/bin', sbin: 'usr/bin', lib: 'usr/lib', lib64: 'usr/lib64' }

function packFrr(): Layer {
  const binaries = globSync(BINARIES)
  const libraries = run('ldd', binaries).match(/\/\S+(?= \(0x)/g) ?? []
  const paths = new Set([...binaries, ...libraries, ...globSync(SCRIPTS)].map((path) => path.replace(/^\/lib/, '/usr/lib')))
  const file = (path: string, bytes: Uint8Array): TarEntry => ({ kind: 'file', path, mode: 0o755, bytes })
  return {
    about: 'FRR',
    entries: [
      ...Array.from(paths, (path) => file(path.slice(1), readFileSync(path))),
      ...Object.entries(TEXTS).map(([path, text]) => file(path, Buffer.from(text))),
      ...Object.entries(LINKS).map(([path, target]): TarEntry => ({ kind: 'link', path, target })),
    ],
  }
}
