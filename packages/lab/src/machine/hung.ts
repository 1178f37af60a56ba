/**
 * The timeout of a test or suite on real programs. It only ends one that hangs: a suite's timeout covers all its tests together, and a busy
 * machine stretches them several times. Each test asserts its own times.
 */
export const HUNG_AFTER_MS = 900_000
