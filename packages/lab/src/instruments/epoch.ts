/**
 * Returns milliseconds since the epoch, with fractions. The value never jumps within a process. Two processes agree unless the
 * system's time was set between their starts.
 */
export const epoch = (): number => performance.timeOrigin + performance.now()
