import { join } from 'node:path'
import type { Release } from '@clarion/lab/cluster/release'
import { describeUpgrade, downloadChart, HELM, HELM_UPGRADE } from './upgrade-way.ts'

const productionValuesOf = ({ folder }: Release) => join(folder, 'charts', 'clarion', 'values-production.yaml')

describeUpgrade('Helm, with its production values', {
  install: async (_, earlier) =>
    `${HELM} install clarion ${earlier.folder}/charts/clarion --create-namespace --values ${productionValuesOf(earlier)}`,
  upgrade: (cluster) => `${downloadChart('clarion', cluster)}\n${HELM_UPGRADE}`,
  rollBack: async (_, { folder }) => `${HELM} upgrade clarion ${folder}/charts/clarion --reset-then-reuse-values`,
})
