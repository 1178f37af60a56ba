/**
 * A tar archive (POSIX.1-1988 ustar) that depends only on its contents: sorted, owned by root, from the year 1970. Each entry is a header
 * of 512 bytes and its bytes, padded to 512; two empty blocks end the archive.
 *
 *     0      100   108  116  124   136    148       156   157     257    263      265    297    329    337    345     500
 *     | name | mode| uid| gid| size| mtime| checksum| type| target| magic| version| uname| gname| major| minor| prefix|
 *
 * Numbers are octal text. The checksum is the sum of the header's bytes, its own eight counted as spaces.
 */
export type TarEntry =
  | { readonly kind: 'file'; readonly path: string; readonly mode: number; readonly bytes: Uint8Array }
  | { readonly kind: 'link'; readonly path: string; readonly target: string }

const BLOCK_BYTES = 512
const MAX_NAME_BYTES = 100
const TYPE = { file: '0', link: '2', folder: '5' }
const FOLDER_MODE = 0o755
const LINK_MODE = 0o777

/**
 * Builds an archive from relative paths, and adds their folders. Throws for a duplicate path, and for a path or target beyond 100
 * bytes.
 */
export function tar(entries: readonly TarEntry[]): Buffer {
  const sorted = [...withFolders(entries)].sort(([a], [b]) => (a < b ? -1 : 1))
  const pieces = sorted.flatMap(([path, entry]) => {
    if (entry === undefined) return [header(`${path}/`, TYPE.folder, FOLDER_MODE, 0, '')]
    if (entry.kind === 'link') return [header(path, TYPE.link, LINK_MODE, 0, entry.target)]
    const { bytes, mode } = entry
    const padding = Buffer.alloc(-bytes.length & (BLOCK_BYTES - 1)) // up to the next whole block
    return [header(path, TYPE.file, mode, bytes.length, ''), bytes, padding]
  })
  return Buffer.concat([...pieces, Buffer.alloc(2 * BLOCK_BYTES)])
}

/** Indexes the entries by path, and adds each parent folder with the value undefined. */
function withFolders(entries: readonly TarEntry[]): ReadonlyMap<string, TarEntry | undefined> {
  const byPath = new Map<string, TarEntry | undefined>()
  for (const entry of entries) {
    const names = entry.path.split('/')
    for (let depth = 1; depth < names.length; depth++) byPath.set(names.slice(0, depth).join('/'), undefined)
  }
  for (const entry of entries) {
    if (byPath.has(entry.path)) throw new Error(`${entry.path} is in this archive twice`)
    byPath.set(entry.path, entry)
  }
  return byPath
}

function header(path: string, type: string, mode: number, size: number, target: string): Buffer {
  const block = Buffer.alloc(BLOCK_BYTES)
  const writeText = (offset: number, value: string) => void block.write(value, offset, 'utf8')
  const writeOctal = (offset: number, digits: number, value: number) => writeText(offset, value.toString(8).padStart(digits, '0'))
  for (const name of [path, target]) if (Buffer.byteLength(name) > MAX_NAME_BYTES) throw new Error(`${name} is too long for tar`)
  writeText(0, path)
  writeOctal(100, 7, mode)
  writeOctal(108, 7, 0)
  writeOctal(116, 7, 0)
  writeOctal(124, 11, size)
  writeOctal(136, 11, 0)
  block.fill(' ', 148, 156)
  writeText(156, type)
  writeText(157, target)
  writeText(257, 'ustar\0')
  writeText(263, '00')
  writeOctal(329, 7, 0)
  writeOctal(337, 7, 0)
  const checksum = block.reduce((sum, byte) => sum + byte, 0)
  writeOctal(148, 6, checksum)
  block[154] = 0 // The checksum's six digits are followed by a NUL and a space.
  return block
}
