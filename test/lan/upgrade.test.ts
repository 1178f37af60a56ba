import { RELEASED } from '../lab/cluster/release.ts'
import { upgradeSuite } from '../lab/cluster/upgrade-suite.ts'

upgradeSuite(RELEASED)
