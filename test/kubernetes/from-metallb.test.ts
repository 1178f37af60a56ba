import { METALLB_VERSION } from '../apiserver/metallb/module.ts'
import { describeMigration } from './migration-way.ts'

describeMigration(METALLB_VERSION, ['manifest'])
