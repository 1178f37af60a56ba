import { RELEASED } from '@clarion/lab/cluster/release'
import { upgradeSuite } from '@clarion/lab/cluster/upgrade-suite'

upgradeSuite(RELEASED)
