/** The version of all packages and programs; a test compares it with package.json. */
export const VERSION = '0.18.0'
