/*
 * Answers that JavaScript has given. An equal message gets the same answer again at once, before JavaScript sees it, until `forget`.
 * Messages are equal with the same bytes, link, direction and tag. Each hash has one place: a newer answer replaces an older one.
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

#define PLACES 4096
#define LONGEST 96 /* bytes of a message or its answer; longer ones are not kept */

struct answer {
  uint64_t round; /* the one in which it was given; others are forgotten */
  struct message to;
  int32_t most_age;
  size_t length;
  uint8_t message[LONGEST], bytes[LONGEST];
};

struct answers {
  uint64_t round;
  struct answer places[PLACES]; /* the system gives memory only for used ones */
};

/* Sockets of this thread whose messages may change answers. */
static _Thread_local struct pollfd *deciding;
static _Thread_local size_t deciding_count;

static struct answer *place(struct answers *a, const uint8_t *bytes, size_t length) {
  uint64_t h = length;
  for (size_t i = 0; i < length; i++) h = (h ^ bytes[i]) * 0x100000001b3ULL; /* FNV-1a */
  return &a->places[(h ^ (h >> 32)) % PLACES];
}

static bool equal(const struct answer *known, const struct message *m, const uint8_t *bytes) {
  const struct message *to = &known->to;
  return to->length == m->length && to->truncated == m->truncated && to->link == m->link && to->direction == m->direction &&
         to->vlan == m->vlan && memcmp(known->message, bytes, (size_t)m->length) == 0;
}

bool answers_repeat(struct socket *s, const struct message *m, const uint8_t *bytes) {
  if (s->answers == NULL || m->length > LONGEST) return false;
  const struct answer *known = place(s->answers, bytes, (size_t)m->length);
  if (known->round != s->answers->round || m->age > known->most_age || !equal(known, m, bytes)) return false;
  if (deciding_count > 0 && poll(deciding, deciding_count, 0) != 0) return false;
  return send(s->fd, known->bytes, known->length, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0;
}

void answers_keep(struct socket *s, const struct message *m, const uint8_t *bytes, struct bytes answer, int32_t most_age) {
  if (m->length > LONGEST || answer.length > LONGEST) return;
  if (s->answers == NULL) {
    s->answers = calloc(1, sizeof *s->answers);
    if (s->answers == NULL) return;
    s->answers->round = 1;
  }
  struct answer *a = place(s->answers, bytes, (size_t)m->length);
  a->round = s->answers->round;
  a->to = *m;
  a->most_age = most_age;
  a->length = answer.length;
  memcpy(a->message, bytes, (size_t)m->length);
  memcpy(a->bytes, answer.data, answer.length);
}

void answers_forget(struct socket *s) {
  if (s->answers != NULL) s->answers->round++;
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

/* decides(): while a message waits on this socket, no socket of this thread repeats an answer */
napi_value socket_decides(napi_env env, napi_callback_info info) {
  napi_value args[MOST_ARGUMENTS];
  struct socket *s = open_socket(env, info, args, NULL);
  if (s == NULL) return NULL;
  struct pollfd *more = realloc(deciding, (deciding_count + 1) * sizeof *deciding);
  if (more == NULL) return throw_errno(env, "decides", ENOMEM), NULL;
  deciding = more;
  deciding[deciding_count++] = (struct pollfd){.fd = s->fd, .events = POLLIN};
  return NULL;
}
