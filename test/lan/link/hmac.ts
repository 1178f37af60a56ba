/** The addon's HMAC beside Node's. */
import assert from 'node:assert/strict'
import { createHmac, createSecretKey } from 'node:crypto'
import { describe, test } from 'node:test'
import { createNativeHmac, loadNative } from '@clarion/link/net'
import fc from 'fast-check'

/** A key beyond the 64 bytes of a block is hashed first. */
const anyKey = fc.uint8Array({ minLength: 1, maxLength: 130, size: 'max' }).map((bytes) => createSecretKey(bytes))
const anyMessage = fc.uint8Array({ maxLength: 1_500, size: 'max' })

describe('the HMAC of the addon', () => {
  test('equals Node’s, for any keys in turn and any part of a buffer', () => {
    const hmac = createNativeHmac()
    const property = fc.property(
      fc.array(anyKey, { minLength: 1 }),
      fc.array(anyMessage, { minLength: 2 }),
      fc.nat(20),
      (keys, messages, from) => {
        for (const message of messages.map((bytes) => bytes.subarray(from)))
          for (const key of keys)
            assert.deepEqual(Buffer.from(hmac(key, message)), createHmac('sha256', key).update(message).digest())
      },
    )
    fc.assert(property)
  })

  test('refuses an empty key, and a result without room', () => {
    const { openHmac } = loadNative()
    assert.throws(() => openHmac(new Uint8Array()), { code: 'EINVAL' })
    assert.throws(() => openHmac(Uint8Array.of(1))(Uint8Array.of(2), new Uint8Array(31)), { code: 'EINVAL' })
  })
})
