/** The current LTS of Node, from its makers' npm packages. Users run the command line with it, while the image has the project's own. */
import { join } from 'node:path'
import { fetchNode, type PinnedNode } from '../../scripts/image/node-package.ts'

const PINNED: Readonly<Record<string, PinnedNode>> = {
  x64: {
    version: '26.15.1',
    integrity: 'sha512-82fwYN3CqtVzekJVN9X42nvUc15qwR7kfgT0+njmxH/edUbwyqicOE+8pZ0CMxFqb1lZRi6kUjpoN7JQ5fkmLQ==',
  },
  arm64: {
    version: '26.3.1',
    integrity: 'sha512-4vki4M+oOKAUg3c80XYoUVBKPrpovukrCQ2qAp0dHPoU1EwrtC050vWc8EOtlT6cSBh0N1TBFmfyy6MGmtMpXg==',
  },
}

/** Returns the path of the program, which is downloaded once. */
export const fetchNewerNode = (): string => join(fetchNode(`node-linux-${process.arch}`, PINNED[process.arch]), 'bin', 'node')
