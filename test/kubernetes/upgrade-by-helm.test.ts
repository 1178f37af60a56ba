import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Release } from '@clarion/lab/cluster/release'
import { parse } from 'yaml'
import { describeUpgrade, downloadChart, HELM, HELM_UPGRADE } from './upgrade-way.ts'

const productionValuesOf = ({ folder }: Release) => join(folder, 'charts', 'clarion', 'values-production.yaml')

describeUpgrade('Helm, with its production values', {
  install: async (_, earlier) =>
    `${HELM} install clarion ${earlier.folder}/charts/clarion --create-namespace --values ${productionValuesOf(earlier)}`,
  upgrade(cluster, earlier) {
    // The changelog says to delete these two values, and to upgrade with the edited file.
    const values = parse(readFileSync(productionValuesOf(earlier), 'utf8'))
    delete values.speaker.failoverReturnAfter
    delete values.controller.releaseDelaySeconds
    const upgrade = HELM_UPGRADE.replace('--reset-then-reuse-values', '--reset-values --values values.json')
    return `${downloadChart('clarion', cluster)}\necho '${JSON.stringify(values)}' > values.json\n${upgrade}`
  },
  rollBack: async (_, { folder }) => `${HELM} upgrade clarion ${folder}/charts/clarion --reset-then-reuse-values`,
})
