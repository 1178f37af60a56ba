import { OLD_METALLB_VERSION } from '../apiserver/metallb/module.ts'
import { describeMigration } from './migration-way.ts'

describeMigration(OLD_METALLB_VERSION, ['manifest'])
describeMigration(OLD_METALLB_VERSION, ['chart'])
