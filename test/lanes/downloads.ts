/**
 * What tests need from the network. The lane fetches it first, because a test at an API server has no network, and neither has a test on a
 * LAN that an ordinary user runs.
 */

import { whyNoRouter } from '@clarion/lab/bgp/routers'
import {
  earlierRelease,
  FIRST_RELEASE,
  FIRST_RELEASE_WITH_BGP,
  RELEASE_BEFORE_LAST,
  RELEASE_WITHOUT_BGP,
  RELEASES_WITHOUT_MOVES,
  whyNoRelease,
} from '@clarion/lab/cluster/release'
import { whyNoBrowser } from '@clarion/lab/machine/browser'
import { ensure, IPVSADM, OPEN_VSWITCH, TSHARK } from '@clarion/lab/machine/requirements'
import { whyNoLan } from '@clarion/lab/network/lane'
import { FULL, kubernetesBinaries } from '../apiserver/kubernetes/binaries.ts'
import { whyNoKubectl } from '../apiserver/kubernetes/kubectl.ts'
import { findInPrometheus } from '../apiserver/kubernetes/prometheus.ts'
import { whyNoFrrMode } from '../apiserver/metallb/bgp-stage.ts'
import {
  metallbModule,
  OLD_METALLB_VERSION,
  SAME_KEY_METALLB_VERSION,
  warnOfNewerMetalLB,
  whyNoMetalLB,
} from '../apiserver/metallb/module.ts'
import { buildFlannel, whyNoFlannel } from '../kubernetes/flannel.ts'

const progress = (line: string): void => console.log(`  ${line}`)

/** A function `whyNo…` installs the Debian packages that it misses. */
const DOWNLOADS: readonly (readonly [forFiles: RegExp, download: () => unknown])[] = [
  [/\/(lan|apiserver)\//, whyNoLan],
  [/\/apiserver\//, () => kubernetesBinaries(progress)],
  [/\/apiserver\//, whyNoKubectl],
  [/\/apiserver\/ui\//, whyNoBrowser],
  [/\/monitoring\/alerts/, () => findInPrometheus('promtool')],
  [/\/monitoring\/monitoring/, () => findInPrometheus('prometheus')],
  [/\/monitoring\/monitoring|ui-bgp|\/lan\/bgp\./, () => whyNoRouter('bird')],
  [/\/kubernetes\//, () => kubernetesBinaries(progress, FULL)],
  [/flannel/, () => whyNoFlannel() ?? buildFlannel(progress)],
  [/\/lan\/bgp-|metallb-(routes|bgp)/, () => whyNoRouter('bird') ?? whyNoRouter('frr')],
  [/metallb-(routes|bgp)/, whyNoFrrMode],
  [/metallb/, () => whyNoMetalLB() ?? metallbModule(progress)],
  [/metallb/, () => whyNoMetalLB() ?? warnOfNewerMetalLB(progress)],
  [/metallb-itself|from-metallb/, () => whyNoMetalLB() ?? metallbModule(progress, OLD_METALLB_VERSION)],
  [/metallb-itself/, () => whyNoMetalLB() ?? metallbModule(progress, SAME_KEY_METALLB_VERSION)],
  [/bgp-tshark/, () => ensure([TSHARK], progress)],
  [/\/servers\/links/, () => ensure([OPEN_VSWITCH], progress)],
  [/\/servers\/kernel/, () => whyNoRouter('bird') ?? ensure([IPVSADM], progress)],
  [/commands\/late-restore/, () => RELEASES_WITHOUT_MOVES.map((name) => whyNoRelease(name) ?? earlierRelease(progress, name))],
  [/upgrade/, () => whyNoRelease() ?? earlierRelease(progress)],
  [/upgrade(-controller|-kept|\.slow)/, () => whyNoRelease('a29b015') ?? earlierRelease(progress, 'a29b015')],
  [/\/lan\/upgrade(\.slow|-kept)/, () => whyNoRelease(RELEASE_WITHOUT_BGP) ?? earlierRelease(progress, RELEASE_WITHOUT_BGP)],
  [/\/lan\/upgrade\.slow/, () => whyNoRelease(RELEASE_BEFORE_LAST) ?? earlierRelease(progress, RELEASE_BEFORE_LAST)],
  [/\/lan\/upgrade\.slow/, () => whyNoRelease(FIRST_RELEASE_WITH_BGP) ?? earlierRelease(progress, FIRST_RELEASE_WITH_BGP)],
  [/\/lan\/upgrade\.slow/, () => whyNoRelease(FIRST_RELEASE) ?? earlierRelease(progress, FIRST_RELEASE)],
]

export async function downloadFor(files: readonly string[]): Promise<void> {
  for (const [pattern, download] of DOWNLOADS) if (files.some((file) => pattern.test(file))) await download()
}
