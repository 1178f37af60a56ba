/*
 * A cache of the answers that JavaScript has sent, such as ARP replies. An equal request gets the same answer at once, before
 * JavaScript sees it, until `forget` clears the cache. Requests are equal if they have the same bytes, link, direction and VLAN tag.
 * The cache is direct-mapped: a newer answer replaces an older one with the same hash.
 *
 * The first request of a client needs JavaScript, and so does every request
 * - after any change of this node's addresses and links, because the speaker then makes the addon forget all answers;
 * - while a heartbeat waits, because it may name another node;
 * - behind a frame that JavaScript has not seen yet, and after a wait of 100 ms.
 *
 * Most of the remaining time passes before the thread is awake, and in sending. The kernel's own answers stay faster, because it gives
 * them where the frame arrives, without waking a thread.
 */
#include "link.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#define CACHE_ENTRIES 4096
#define MAX_CACHED_BYTES 96 /* A longer request or answer is not cached. */

struct answer {
  uint64_t generation; /* The entry is valid while this equals the generation of the cache. */
  struct message request;
  int32_t max_age; /* A request that has waited for more microseconds goes to JavaScript. */
  size_t length;   /* of the answer in `bytes` */
  uint8_t request_bytes[MAX_CACHED_BYTES], bytes[MAX_CACHED_BYTES];
};

struct answers {
  uint64_t generation;                  /* Incrementing it invalidates all entries. */
  struct answer entries[CACHE_ENTRIES]; /* The kernel allocates memory only for the pages that are used. */
};

/* The sockets of this thread whose messages, such as heartbeats, may change the answers. See socket_decides. */
static _Thread_local struct pollfd *deciding;
static _Thread_local size_t deciding_count;

static struct answer *entry_for(struct answers *a, const uint8_t *bytes, size_t length) {
  uint64_t h = length;
  for (size_t i = 0; i < length; i++) h = (h ^ bytes[i]) * 0x100000001b3ULL; /* FNV-1a */
  return &a->entries[(h ^ (h >> 32)) % CACHE_ENTRIES];
}

static bool is_same_request(const struct answer *cached, const struct message *m, const uint8_t *bytes) {
  const struct message *request = &cached->request;
  return request->length == m->length && request->truncated == m->truncated && request->link == m->link &&
         request->direction == m->direction && request->vlan == m->vlan &&
         memcmp(cached->request_bytes, bytes, (size_t)m->length) == 0;
}

bool answers_repeat(struct socket *s, const struct message *m, const uint8_t *bytes) {
  if (s->answers == NULL || m->length > MAX_CACHED_BYTES) return false;
  const struct answer *cached = entry_for(s->answers, bytes, (size_t)m->length);
  if (cached->generation != s->answers->generation || m->age > cached->max_age || !is_same_request(cached, m, bytes)) return false;
  if (deciding_count > 0 && poll(deciding, deciding_count, 0) != 0) return false;
  return send(s->fd, cached->bytes, cached->length, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0;
}

void answers_keep(struct socket *s, const struct message *m, const uint8_t *bytes, struct bytes answer, int32_t max_age) {
  if (m->length > MAX_CACHED_BYTES || answer.length > MAX_CACHED_BYTES) return;
  if (s->answers == NULL) {
    s->answers = calloc(1, sizeof *s->answers);
    if (s->answers == NULL) return;
    s->answers->generation = 1;
  }
  struct answer *a = entry_for(s->answers, bytes, (size_t)m->length);
  a->generation = s->answers->generation;
  a->request = *m;
  a->max_age = max_age;
  a->length = answer.length;
  memcpy(a->request_bytes, bytes, (size_t)m->length);
  memcpy(a->bytes, answer.data, answer.length);
}

void answers_forget(struct socket *s) {
  if (s->answers != NULL) s->answers->generation++;
}

void answers_free(struct socket *s) {
  free(s->answers);
  s->answers = NULL;
  for (size_t i = deciding_count; i-- > 0;)
    if (deciding[i].fd == s->fd) deciding[i] = deciding[--deciding_count];
  if (deciding_count > 0) return;
  free(deciding);
  deciding = NULL;
}

/* decides(): while a message waits on this socket, no socket of this thread answers from its cache. */
napi_value socket_decides(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL) return NULL;
  struct pollfd *more = realloc(deciding, (deciding_count + 1) * sizeof *deciding);
  if (more == NULL) return throw_errno(env, "decides", ENOMEM), NULL;
  deciding = more;
  deciding[deciding_count++] = (struct pollfd){.fd = s->fd, .events = POLLIN};
  return NULL;
}
