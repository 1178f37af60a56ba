/**
 * Filters received messages, so that only those with a key of a set, such as one of our IPs, reach JavaScript. The set is a hash
 * table with open addressing, which is at most half full.
 */
#include "link.h"

#include <stdlib.h>
#include <string.h>

#define MAX_OFFSETS 8
#define KEY_BYTES 16

struct key {
  uint64_t words[KEY_BYTES / 8]; /* filled up with zeros */
};

struct match {
  uint32_t offsets[MAX_OFFSETS];
  size_t offset_count, width, mask;
  bool *used;
  struct key *keys;
};

static struct key key_of(const uint8_t *bytes, size_t width) {
  struct key k = {{0, 0}};
  memcpy(k.words, bytes, width);
  return k;
}

static bool keys_equal(struct key a, struct key b) { return a.words[0] == b.words[0] && a.words[1] == b.words[1]; }

/* Odd 64-bit constants mix every byte into the upper half (Fibonacci hashing, twice). */
static size_t hash(struct key k) {
  uint64_t h = (k.words[0] ^ (k.words[1] * 0xff51afd7ed558ccdULL)) * 0x9e3779b97f4a7c15ULL;
  return (size_t)((h ^ (h >> 32)) * 0xc4ceb9fe1a85ec53ULL >> 20);
}

/** Returns the index of the key's slot, or of the free slot where it would go. */
static size_t find_slot(const struct match *m, struct key k) {
  size_t i = hash(k) & m->mask;
  while (m->used[i] && !keys_equal(m->keys[i], k)) i = (i + 1) & m->mask;
  return i;
}

struct match *match_new(const uint32_t *offsets, size_t offset_count, size_t width, const uint8_t *keys, size_t key_count) {
  if (offset_count == 0 || offset_count > MAX_OFFSETS || width == 0 || width > KEY_BYTES) return NULL;
  size_t slot_count = 2;
  while (slot_count < 2 * key_count) slot_count *= 2;
  struct match *m = calloc(1, sizeof *m);
  if (m == NULL) return NULL;
  memcpy(m->offsets, offsets, offset_count * sizeof *offsets);
  m->offset_count = offset_count;
  m->width = width;
  m->mask = slot_count - 1;
  m->used = calloc(slot_count, sizeof *m->used);
  m->keys = calloc(slot_count, sizeof *m->keys);
  if (m->used == NULL || m->keys == NULL) {
    match_free(m);
    return NULL;
  }
  for (size_t n = 0; n < key_count; n++) {
    struct key k = key_of(keys + n * width, width);
    size_t i = find_slot(m, k);
    m->used[i] = true;
    m->keys[i] = k;
  }
  return m;
}

bool match_hits(const struct match *m, const uint8_t *bytes, size_t length) {
  for (size_t n = 0; n < m->offset_count; n++) {
    size_t offset = m->offsets[n];
    if (offset + m->width > length) continue;
    if (m->used[find_slot(m, key_of(bytes + offset, m->width))]) return true;
  }
  return false;
}

void match_free(struct match *m) {
  if (m == NULL) return;
  free(m->used);
  free(m->keys);
  free(m);
}
