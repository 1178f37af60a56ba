import { join } from 'node:path'

/** The path of a file of this package, for tests that start it as a program or preload it. */
export const pathInLab = (file: string): string => join(import.meta.dirname, file)
