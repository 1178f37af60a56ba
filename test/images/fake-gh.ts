/** `gh release create`, with the refusals of GitHub's documentation. It copies the assets into the folder ASSETS, and the notes to NOTES. */
import assert from 'node:assert/strict'
import { constants, copyFileSync, mkdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { parseArgs } from 'node:util'

const MAX_ASSETS = 1_000
const MAX_BYTES = 2 ** 31 - 1

const { ASSETS = '', NOTES = '', CONTENTS_PERMISSION, GH_TOKEN, GITHUB_REF_NAME, GITHUB_REPOSITORY } = process.env
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    repo: { type: 'string' },
    'notes-file': { type: 'string' },
    'verify-tag': { type: 'boolean' },
    'generate-notes': { type: 'boolean' },
  },
})
const files = positionals.slice(3)
assert.deepEqual(positionals.slice(0, 3), ['release', 'create', GITHUB_REF_NAME])
assert.equal(values.repo, GITHUB_REPOSITORY, 'outside a clone, gh needs --repo')
assert.ok(GH_TOKEN && CONTENTS_PERMISSION === 'write', 'gh needs a token with contents: write')
assert.ok(files.length <= MAX_ASSETS)
mkdirSync(ASSETS) // A tag has only one release.
if (values['notes-file'] !== undefined) copyFileSync(values['notes-file'], NOTES)
for (const file of files) {
  const { size } = statSync(file)
  assert.ok(size > 0 && size <= MAX_BYTES, `${file} has ${size} bytes`)
  assert.match(basename(file), /^\w[\w.-]*\w$/, 'GitHub would rename the asset')
  copyFileSync(file, join(ASSETS, basename(file)), constants.COPYFILE_EXCL) // A name exists only once.
}
