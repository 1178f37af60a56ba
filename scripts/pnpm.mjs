// `npm run pnpm -- ARGUMENT…` runs the pinned pnpm. It sets nothing up first, so it also works while the lock file is out of date.
import { spawnSync } from 'node:child_process'
import { PNPM } from './setup.mjs'

process.exitCode = spawnSync('npx', ['-y', PNPM, ...process.argv.slice(2)], { stdio: 'inherit' }).status ?? 1
