export function installDebianPackages(packages: readonly string[]): string | undefined
