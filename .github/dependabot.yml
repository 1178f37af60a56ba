version: 2

updates:
  - package-ecosystem: npm # This includes pnpm's catalog and lock file.
    directory: /
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      compatible:
        update-types: [minor, patch]
    ignore:
      # The addons are compiled for one major version of Node. pnpm-workspace.yaml says why fast-check stays.
      - dependency-name: node-*
        update-types: ["version-update:semver-major"]
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
      - dependency-name: fast-check
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
