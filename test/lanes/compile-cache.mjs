// Every test file loads the same sources, and the cache saves it a second. NODE_COMPILE_CACHE would also reach the programs under test.
import { enableCompileCache } from 'node:module'

enableCompileCache()
