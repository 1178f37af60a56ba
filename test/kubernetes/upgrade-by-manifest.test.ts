import { describeUpgrade, type Way } from './upgrade-way.ts'

const applyEarlier: Way['install'] = async (_, { folder }) => `kubectl apply -f ${folder}/manifests/clarion.yaml`

describeUpgrade('its manifest', {
  install: applyEarlier,
  upgrade: () => 'kubectl apply -f manifests/clarion.yaml',
  rollBack: applyEarlier,
})
