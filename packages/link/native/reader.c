/*
 * Reads a socket on the event loop of its thread. One recvmmsg fetches a batch of up to 64 messages, and one call passes them to
 * JavaScript. The next batch reuses the memory, which is one ArrayBuffer for each socket:
 *
 *     | struct message for each slot | slot: sender (sockaddr, 32 bytes) then message | slot | ...
 */
#define _GNU_SOURCE
#include "link.h"

#include <errno.h>
#include <linux/if_packet.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#define MAX_SLOTS 64
#define SENDER_BYTES 32
#define CONTROL_BYTES 128
#define TARGET_MEMORY_BYTES (512 * 1024)
#define FIRST_SLOTS 4    /* The first batch is small, because usually one message waits, and preparing a slot takes time. */
#define MAX_ROUNDS 16    /* After this many batches, the loop's other handles get their turn. */
#define MAX_WAITING 4096 /* An upper bound for the messages in a socket's receive queue. */

static uint64_t nanoseconds(clockid_t clock) {
  struct timespec t;
  clock_gettime(clock, &t);
  return (uint64_t)t.tv_sec * 1000000000u + (uint64_t)t.tv_nsec;
}

/* Returns the nanoseconds since the boot. This clock includes suspends, and never jumps. */
uint64_t boot_time(void) { return nanoseconds(CLOCK_BOOTTIME); }

/** Extracts the metadata of a message. `now` is the wall clock, and `max_age` the longest that it can have waited, both in ns. */
static struct message read_metadata(struct mmsghdr *m, size_t offset, uint64_t now, uint64_t max_age) {
  struct message metadata = {.offset = (int32_t)offset, .length = (int32_t)m->msg_len, .truncated = (m->msg_hdr.msg_flags & MSG_TRUNC) != 0,
                          .vlan = -1, .sender_length = (int32_t)m->msg_hdr.msg_namelen};
  uint64_t age = 0;
  const struct sockaddr_ll *from = m->msg_hdr.msg_name;
  if (m->msg_hdr.msg_namelen >= offsetof(struct sockaddr_ll, sll_addr) && from->sll_family == AF_PACKET) {
    metadata.link = from->sll_ifindex;
    metadata.direction = from->sll_pkttype;
  }
  for (struct cmsghdr *c = CMSG_FIRSTHDR(&m->msg_hdr); c != NULL; c = CMSG_NXTHDR(&m->msg_hdr, c)) {
    if (c->cmsg_level == SOL_SOCKET && c->cmsg_type == SCM_TIMESTAMPNS) {
      struct timespec t;
      memcpy(&t, CMSG_DATA(c), sizeof t);
      uint64_t received_at = (uint64_t)t.tv_sec * 1000000000u + (uint64_t)t.tv_nsec;
      age = now > received_at ? now - received_at : 0;
    } else if (c->cmsg_level == SOL_PACKET && c->cmsg_type == PACKET_AUXDATA) {
      struct tpacket_auxdata aux;
      memcpy(&aux, CMSG_DATA(c), sizeof aux);
      if (aux.tp_status & TP_STATUS_VLAN_VALID) metadata.vlan = aux.tp_vlan_tci & 0x0fff;
    }
  }
  /** The wall clock may have jumped, so the age is capped at the time since the socket was last empty. */
  if (age > max_age) age = max_age;
  metadata.age = age / 1000 > INT32_MAX ? INT32_MAX : (int32_t)(age / 1000);
  return metadata;
}

/* Receives up to `limit` messages. Returns how many came, or -errno. `reader.count` is set to how many passed the match. */
static int receive_batch(struct socket *s, size_t limit) {
  struct reader *r = &s->reader;
  struct mmsghdr messages[MAX_SLOTS];
  struct iovec vectors[MAX_SLOTS];
  _Alignas(struct cmsghdr) char controls[MAX_SLOTS][CONTROL_BYTES];
  for (size_t i = 0; i < limit; i++) {
    uint8_t *slot = r->buffer + i * r->stride;
    vectors[i] = (struct iovec){slot + SENDER_BYTES, r->message_bytes};
    messages[i].msg_hdr = (struct msghdr){.msg_name = slot, .msg_namelen = SENDER_BYTES, .msg_iov = &vectors[i], .msg_iovlen = 1,
                                          .msg_control = controls[i], .msg_controllen = CONTROL_BYTES};
  }
  uint64_t before = boot_time();
  int n = recvmmsg(s->fd, messages, (unsigned)limit, MSG_DONTWAIT, NULL);
  if (n < 0 && errno != EAGAIN) return -errno;
  if (n < 0) n = 0;
  uint64_t now = nanoseconds(CLOCK_REALTIME), max_age = boot_time() - r->empty_at;
  r->count = 0;
  /* The cache answers only until its first miss, because that message may make JavaScript change the later answers. */
  bool answered = true;
  for (int i = 0; i < n; i++) {
    size_t offset = (size_t)i * r->stride + SENDER_BYTES;
    const uint8_t *bytes = r->buffer + offset;
    if (s->match != NULL && !match_hits(s->match, bytes, messages[i].msg_len)) continue;
    struct message *m = &r->batch[r->count++];
    *m = read_metadata(&messages[i], offset, now, max_age);
    answered = answered && answers_repeat(s, m, bytes);
    m->answered = answered;
  }
  if ((size_t)n < limit) r->empty_at = before;
  return n;
}

/* Calls onBatch(count, unmatched, errno name or undefined). Returns false when an exception is pending. */
static bool call_on_batch(struct socket *s, size_t count, size_t unmatched, int error, bool from_loop) {
  napi_env env = s->env;
  napi_value self, on_batch, ignored, args[3];
  napi_get_reference_value(env, s->reader.self, &self);
  napi_get_reference_value(env, s->reader.on_batch, &on_batch);
  napi_create_uint32(env, (uint32_t)count, &args[0]);
  napi_create_uint32(env, (uint32_t)unmatched, &args[1]);
  if (error == 0) napi_get_undefined(env, &args[2]);
  else args[2] = errno_name(env, error);
  if (!from_loop) return napi_call_function(env, self, on_batch, 3, args, &ignored) == napi_ok;
  napi_status status = napi_make_callback(env, NULL, self, on_batch, 3, args, &ignored);
  if (status == napi_ok) return true;
  napi_value thrown;
  if (status == napi_pending_exception && napi_get_and_clear_last_exception(env, &thrown) == napi_ok) napi_fatal_exception(env, thrown);
  return false;
}

/** Whether the ArrayBuffer is still attached. If JavaScript has transferred it to another thread, we must not write to it. */
static bool memory_is_ours(struct socket *s) {
  napi_value memory;
  bool detached = true;
  return napi_get_reference_value(s->env, s->reader.memory, &memory) == napi_ok &&
         napi_is_detached_arraybuffer(s->env, memory, &detached) == napi_ok && !detached;
}

/**
 * Passes batches to JavaScript until the socket is empty, or for `max_rounds`. `from_loop` is true if the event loop calls, and
 * false if JavaScript does. Returns false if the callback has failed.
 */
static bool read_until_empty(struct socket *s, bool from_loop, size_t max_rounds) {
  size_t unmatched = 0;
  int n = 0;
  bool ok = true;
  s->reader.busy = true;
  for (size_t round = 0; ok && s->reader.open && round < max_rounds; round++) {
    size_t limit = round == 0 && s->reader.slots > FIRST_SLOTS ? FIRST_SLOTS : s->reader.slots;
    n = memory_is_ours(s) ? receive_batch(s, limit) : -EFAULT;
    if (n < 0) break;
    unmatched += (size_t)n - s->reader.count;
    if (s->reader.count > 0) {
      ok = call_on_batch(s, s->reader.count, unmatched, 0, from_loop);
      unmatched = 0;
    }
    if ((size_t)n < limit) break;
  }
  if (ok && s->reader.open && (unmatched > 0 || n < 0)) ok = call_on_batch(s, 0, unmatched, n < 0 ? -n : 0, from_loop);
  s->reader.busy = false;
  return ok;
}

const uint8_t *reader_message(struct socket *s, int number, struct message **metadata) {
  struct reader *r = &s->reader;
  bool is_present = r->open && r->busy && number >= 0 && (size_t)number < r->count && memory_is_ours(s);
  struct message *m = is_present ? &r->batch[number] : NULL;
  /* The bounds are checked, because JavaScript can overwrite the metadata. */
  size_t end = r->slots * r->stride;
  if (m == NULL || m->length < 0 || m->offset < 0 || (size_t)m->offset + (size_t)m->length > end)
    return throw_errno(s->env, "answer", EINVAL), NULL;
  *metadata = m;
  return r->buffer + m->offset;
}

static void drop_references(struct socket *s) {
  struct reader *r = &s->reader;
  napi_ref references[] = {r->self, r->on_batch, r->memory};
  r->self = r->on_batch = r->memory = NULL;
  for (size_t i = 0; i < 3; i++)
    if (references[i] != NULL) napi_delete_reference(s->env, references[i]);
}

static void on_readable(uv_poll_t *poll, int status, int events) {
  struct socket *s = poll->data;
  napi_handle_scope scope;
  (void)events;
  if (s->reader.busy || napi_open_handle_scope(s->env, &scope) != napi_ok) return;
  s->references++;
  read_until_empty(s, true, MAX_ROUNDS);
  /* libuv stops a handle at POLLERR, which for a packet socket only means that its link went down. */
  if (s->reader.open && status < 0) uv_poll_start(poll, UV_READABLE, on_readable);
  if (!s->reader.open) drop_references(s);
  napi_close_handle_scope(s->env, scope);
  socket_release(s);
}

bool reader_receive(struct socket *s) {
  if (s->reader.busy) return true; /* memory is in use: the batch under way will see what is there */
  s->references++;
  /* The limit covers a full queue. Without it, a flood would keep this call from returning. */
  bool ok = read_until_empty(s, false, MAX_WAITING / s->reader.slots + 1);
  if (!s->reader.open) drop_references(s);
  socket_release(s);
  return ok;
}

/** While the reader is paused, messages do not wake the event loop. reader_receive still reads them. */
void reader_pause(struct socket *s, bool is_paused) {
  if (is_paused) uv_poll_stop(&s->reader.poll);
  else uv_poll_start(&s->reader.poll, UV_READABLE, on_readable);
}

static void on_closed(uv_handle_t *handle) {
  struct socket *s = handle->data;
  if (s->reader.hook != NULL) napi_remove_async_cleanup_hook(s->reader.hook);
  socket_release(s);
}

static void on_env_ending(napi_async_cleanup_hook_handle hook, void *data) {
  (void)hook; /* on_closed removes the hook, so that the environment waits until the handle is closed. */
  socket_close(data);
}

bool reader_start(struct socket *s, napi_value self, napi_value on_batch, size_t message_bytes, napi_value *memory, size_t *first_slot) {
  struct reader *r = &s->reader;
  uv_loop_t *loop;
  void *bytes;
  r->message_bytes = message_bytes;
  r->stride = (SENDER_BYTES + message_bytes + 7) & ~(size_t)7;
  r->slots = TARGET_MEMORY_BYTES / r->stride;
  if (r->slots > MAX_SLOTS) r->slots = MAX_SLOTS;
  if (r->slots < 1) r->slots = 1;
  *first_slot = (r->slots * sizeof(struct message) + 7) & ~(size_t)7;
  if (napi_create_arraybuffer(s->env, *first_slot + r->slots * r->stride, &bytes, memory) != napi_ok) return false;
  r->batch = bytes;
  r->buffer = (uint8_t *)bytes + *first_slot;
  if (napi_get_uv_event_loop(s->env, &loop) != napi_ok) return false;
  int error = uv_poll_init(loop, &r->poll, s->fd);
  if (error != 0) {
    throw_errno(s->env, "epoll_ctl", -error);
    return false;
  }
  r->open = true;
  r->poll.data = s;
  s->references++;
  napi_create_reference(s->env, self, 1, &r->self);
  napi_create_reference(s->env, on_batch, 1, &r->on_batch);
  napi_create_reference(s->env, *memory, 1, &r->memory);
  napi_add_async_cleanup_hook(s->env, on_env_ending, s, &r->hook);
  uv_poll_start(&r->poll, UV_READABLE, on_readable);
  return true;
}

void reader_stop(struct socket *s) {
  struct reader *r = &s->reader;
  if (!r->open) return;
  r->open = false;
  uv_poll_stop(&r->poll);
  uv_close((uv_handle_t *)&r->poll, on_closed);
  if (!r->busy) drop_references(s);
}
