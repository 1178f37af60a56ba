import { OLDER_RELEASES } from '@clarion/lab/cluster/release'
import { upgradeSuite } from '@clarion/lab/cluster/upgrade-suite'

for (const release of OLDER_RELEASES) upgradeSuite(release)
