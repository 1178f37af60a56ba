import {
  FIRST_RELEASE,
  FIRST_RELEASE_WITH_BGP,
  RELEASE_BEFORE_LAST,
  RELEASE_WITHOUT_BGP,
  RELEASE_WITHOUT_GATEWAYS,
} from '@clarion/lab/cluster/release'
import { upgradeSuite } from '@clarion/lab/cluster/upgrade-suite'

upgradeSuite(RELEASE_BEFORE_LAST)
upgradeSuite(RELEASE_WITHOUT_GATEWAYS)
upgradeSuite(FIRST_RELEASE_WITH_BGP)
upgradeSuite(RELEASE_WITHOUT_BGP)
upgradeSuite(FIRST_RELEASE)
