/** Nobody reads the counterexample for a planted bug, so fast-check need not search for a smaller one. */
import fc from 'fast-check'

fc.configureGlobal({ endOnFailure: true })
