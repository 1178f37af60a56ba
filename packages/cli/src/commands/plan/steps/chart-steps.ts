/** The steps for a MetalLB that comes from a chart. */
import { VERSION } from '@clarion/program'
import { type HelmValues, show, showValues } from '../installed/difference.ts'
import { NEVER_UNINSTALL } from '../installed/owner.ts'
import { someOf } from '../render.ts'
import type { SourceChange } from '../source/compare-sets.ts'
import type { HelmRelease } from '../source/helm-release.ts'
import { CONFIGURATION_KINDS } from '../source/read-inventory.ts'
import { type Commands, revertSource, type Steps, save, step, tellObsolete } from './commands.ts'

const VALUES = 'metallb-values.yaml'
const CHART = `Clarion's chart metallb ${VERSION}`
const CORDON = 'With moveOnCordon=false, IPs stay on a cordoned node as they do today.'

/** The cluster does not know where a chart came from. The shell refuses the command while the variable is unset. */
const expand = (variable: string): string => `"\${${variable}:?}"`

export function listChartSteps(change: SourceChange, commands: Commands): Steps {
  const { owner, source, helm } = change
  if (owner?.manager === 'Helm' && source && helm) return listHelmSteps(change, source.name, helm, commands)
  const place =
    owner?.manager === 'Helm' || owner?.name === undefined ? 'Where you render or install the chart' : `In ${owner.name}`
  const text = [
    `${place}, replace MetalLB's chart with ${CHART}, and keep the release name ${change.release}; ${NEVER_UNINSTALL}.`,
    ...(helm?.dependency.length === 0 ? [] : ['If MetalLB is a dependency of your chart, change only that dependency.']),
    `Keep your values, and set ${showValues(nestValues(change))}. ${CORDON}`,
    ...(helm ? [] : ['Remove controller.image and speaker.image. If you have crds.enabled=false, set crds.clarion=true.']),
  ]
  return { steps: [...commands.clearWay, step(text.join(' ') + tellObsolete(change))], stepsBack: revertSource(commands) }
}

const nestValues = ({ values, helm }: SourceChange): HelmValues =>
  Object.fromEntries(Object.entries(values).map(([path, value]) => [[...(helm?.dependency ?? []), path].join('.'), value]))

function listHelmSteps(
  change: SourceChange,
  name: string,
  { revision, chart, dependency, ofParent }: HelmRelease,
  commands: Commands,
): Steps {
  const upgrade = (...args: readonly string[]) => commands.helm('upgrade', name, '--reset-values', '--values', VALUES, ...args)
  // A failed upgrade adds a revision with other values, and its repetition must still pass the comparison.
  const getValues = commands.helm('get', 'values', name, `--revision=${revision}`, '-o', 'yaml')
  const ifSaved = (command: string) => `${getValues} | cmp - ${VALUES} && ${command}`
  const settings = Object.entries(nestValues(change)).flatMap(([path, value]) => [
    '--set-json',
    `${path}=${JSON.stringify(value)}`,
  ])
  const notes = `Keep the values of --set-json for later upgrades. ${CORDON}${tellObsolete(change)}`
  const cautions = `Make sure that ${VALUES} is the file of this cluster. If Helm 4 reports a conflict, add --force-conflicts.`
  const upgradeParent = (...args: readonly string[]) =>
    `helm dependency update ${expand('PARENT_CHART')} && ${upgrade(...args)} ${expand('PARENT_CHART')}`
  const [there, back] =
    dependency.length === 0
      ? [
          step(
            `In Clarion's checkout, upgrade to the chart that npm run release has built. Never uninstall first, because that can delete all pools. ${notes}`,
            ifSaved(upgrade(...settings, `release/charts/metallb-${VERSION}.tgz`)),
          ),
          step(
            `Set FORMER_CHART to where the chart ${show(chart.name)} came from, such as metallb/metallb, and return to it. ${cautions}`,
            `${upgrade(`--version=${chart.version}`)} ${expand('FORMER_CHART')}`,
          ),
        ]
      : [
          step(
            `MetalLB is a dependency of your chart ${show(chart.name)}. In Chart.yaml, change only the dependency ${show(dependency.join('/'))} to ${CHART}. Replacing the whole chart would lose ${someOf(['its values', ...ofParent])}. Set PARENT_CHART to its folder, and upgrade. ${notes}`,
            ifSaved(upgradeParent(...settings)),
          ),
          step(`Revert the change of the dependency, and upgrade. ${cautions}`, upgradeParent()),
        ]
  const kinds = CONFIGURATION_KINDS.map((kind) => `${kind}.metallb.io`).join()
  const ofClarion = ['-l', 'app.kubernetes.io/part-of=clarion']
  return {
    steps: [
      step(
        "Save the release's values. If an older file is in the way, rename it, because the upgrade does not start with other values. Keep the file out of Git, because it can contain passwords.",
        save(getValues, VALUES),
      ),
      ...commands.clearWay,
      there,
    ],
    stepsBack: [
      step(
        "Keep any pools, advertisements and peers that you have added to Clarion's values.",
        commands.kubectl(
          '-n',
          change.live.namespace,
          'annotate',
          '--overwrite',
          kinds,
          ...ofClarion,
          'helm.sh/resource-policy=keep',
        ),
      ),
      back,
      commands.awaitRollout,
      commands.leave,
    ],
  }
}
