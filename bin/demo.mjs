// `npm run demo`. A checkout builds the programs first, and an installed package has only their bundles.
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const source = fileURLToPath(new URL('../scripts/demo.ts', import.meta.url))
const [starter, firstArgument] = existsSync(source) ? ['../scripts/with-node.mjs', source] : ['./clarion.mjs', 'demo']
process.argv.splice(2, 0, firstArgument)
await import(starter)
