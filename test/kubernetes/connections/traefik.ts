/** Real Traefik as the ingress controller, with an Ingress and an application that survives drains. */
import { existsSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { installFromConda } from '@clarion/lab/machine/conda'
import type { KubeCluster } from '../cluster.ts'
import { importImages } from '../containerd.ts'
import { imageOfProgram, runtimeLayer, WEB_IMAGE } from '../images.ts'
import type { Server } from './ingress.ts'

export const TRAEFIK_VERSION = '3.7.1'

export const TRAEFIK: Server = {
  image: `localhost/traefik:${TRAEFIK_VERSION}`,
  args: [
    '--entryPoints.web.address=:8000',
    '--entryPoints.traefik.address=:8080',
    '--ping=true',
    '--providers.kubernetesingress',
    '--global.checkNewVersion=false',
  ],
  pingPort: 8080,
}

const APPLICATION = `apiVersion: apps/v1
kind: Deployment
metadata: {name: application}
spec:
  replicas: 2
  selector: {matchLabels: {app: application}}
  template:
    metadata: {labels: {app: application}}
    spec:
      containers:
        - name: application
          image: '${WEB_IMAGE}'
          resources: {requests: {cpu: 200m}}
          readinessProbe: {httpGet: {port: 8000}, periodSeconds: 2}
          lifecycle: {preStop: {sleep: {seconds: 5}}}
`
const READ_BY_TRAEFIK = 'services,secrets,nodes,endpointslices,ingresses,ingressclasses'

/** Brings the image and the permissions that Traefik's pods need. */
export async function bringTraefik({ nodes, kubectl }: KubeCluster): Promise<void> {
  const archive = packTraefik()
  await Promise.all(nodes.map(({ machine }) => importImages(machine, archive)))
  await kubectl(`create clusterrole traefik --verb=get,list,watch --resource=${READ_BY_TRAEFIK}`)
  await kubectl('create clusterrolebinding traefik --clusterrole=traefik --serviceaccount=default:default')
}

/** Brings all that Traefik's pods need, and the application. */
export async function prepareTraefik(cluster: KubeCluster): Promise<void> {
  const { kubectl } = cluster
  await bringTraefik(cluster)
  await kubectl.apply(APPLICATION)
  await kubectl('create poddisruptionbudget application --selector=app=application --min-available=1')
  await kubectl('expose deployment application --port=8000')
  await kubectl('create ingress application --rule=web/*=application:8000')
}

function packTraefik(): string {
  const prefix = cacheFolder('traefik', TRAEFIK_VERSION)
  const archive = join(prefix, 'image.tar')
  if (existsSync(archive)) return archive
  const folder = installFromConda({ prefix, packages: [`traefik=${TRAEFIK_VERSION}`], programs: ['traefik'] }, console.log)
  if (folder === undefined) throw new Error('Traefik comes from conda-forge, which needs micromamba.')
  writeFileSync(`${archive}.new`, imageOfProgram(TRAEFIK.image, join(folder, 'traefik'), runtimeLayer()))
  renameSync(`${archive}.new`, archive)
  return archive
}
