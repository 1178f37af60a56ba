/** The class `Socket`: one file descriptor and its operations. It is closed with its object, and with its environment. */
#define _GNU_SOURCE
#include "link.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define MAX_MESSAGE_BYTES (1 << 20)

void socket_release(struct socket *s) {
  if (--s->references == 0) free(s);
}

void socket_close(struct socket *s) {
  reader_stop(s);
  answers_free(s);
  if (s->fd >= 0 && s->closes_slowly) close_in_background(s->fd);
  else if (s->fd >= 0) close(s->fd);
  s->fd = -1;
  match_free(s->match);
  s->match = NULL;
}

static void on_collected(napi_env env, void *data, void *hint) {
  (void)env;
  (void)hint;
  socket_close(data);
  socket_release(data);
}

static napi_value boolean(napi_env env, bool value) {
  napi_value out = NULL;
  napi_get_boolean(env, value, &out);
  return out;
}

/* new Socket(domain, type, protocol) */
static napi_value construct(napi_env env, napi_callback_info info) {
  size_t count = MAX_ARGUMENTS;
  napi_value args[MAX_ARGUMENTS], self;
  int domain, type, protocol;
  if (napi_get_cb_info(env, info, &count, args, &self, NULL) != napi_ok) return NULL;
  if (!int_of(env, args[0], &domain) || !int_of(env, args[1], &type) || !int_of(env, args[2], &protocol)) return NULL;
  struct socket *s = calloc(1, sizeof *s);
  if (s == NULL) return throw_errno(env, "socket", ENOMEM), NULL;
  s->env = env;
  s->references = 1;
  s->closes_slowly = domain == AF_PACKET;
  s->fd = socket(domain, type | SOCK_CLOEXEC, protocol);
  if (s->fd < 0) {
    throw_errno(env, "socket", errno);
    free(s);
    return NULL;
  }
  s->reader.empty_at = boot_time();
  if (napi_wrap(env, self, s, on_collected, NULL, NULL) != napi_ok) on_collected(env, s, NULL);
  return self;
}

/* bind(sockaddr) */
static napi_value bind_to(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct bytes address;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || !bytes_of(env, args[0], napi_uint8_array, &address)) return NULL;
  if (bind(s->fd, (struct sockaddr *)address.data, (socklen_t)address.length) != 0) throw_errno(env, "bind", errno);
  return NULL;
}

/* Converts the result of a send: false if the kernel has no room or the link is down, and an exception for any other error. */
static napi_value send_result(napi_env env, ssize_t n) {
  if (n >= 0) return boolean(env, true);
  if (errno == EAGAIN || errno == ENOBUFS || errno == ENETDOWN) return boolean(env, false);
  return throw_errno(env, "send", errno), NULL;
}

static napi_value send_bytes(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct bytes bytes;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || !bytes_of(env, args[0], napi_uint8_array, &bytes)) return NULL;
  return send_result(env, send(s->fd, bytes.data, bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL));
}

static napi_value send_to(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct bytes bytes, to;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || !bytes_of(env, args[0], napi_uint8_array, &bytes) || !bytes_of(env, args[1], napi_uint8_array, &to)) return NULL;
  return send_result(env, sendto(s->fd, bytes.data, bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL, (struct sockaddr *)to.data, (socklen_t)to.length));
}

/* answer(index in the present batch, bytes, maxAgeMicros): sends like send(), and caches the answer (answers.c). */
static napi_value answer(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct bytes bytes;
  struct message *metadata;
  int number, max_age;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || !int_of(env, args[0], &number) || !bytes_of(env, args[1], napi_uint8_array, &bytes) || !int_of(env, args[2], &max_age))
    return NULL;
  const uint8_t *message = reader_message(s, number, &metadata);
  if (message == NULL) return NULL;
  ssize_t n = send(s->fd, bytes.data, bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL);
  if (n >= 0) answers_keep(s, metadata, message, bytes, max_age);
  return send_result(env, n);
}

/* forget(): clears the cache of answers. */
static napi_value forget(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s != NULL) answers_forget(s);
  return NULL;
}

/* read(maxBytes, onBatch): starts reading. Returns { memory, firstSlot }, the buffer in which the batches arrive. */
static napi_value start_reading(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS], self, memory, first, out = NULL;
  napi_valuetype type;
  size_t first_slot;
  int max_bytes;
  struct socket *s = unwrap_socket(env, info, args, &self);
  if (s == NULL || !int_of(env, args[0], &max_bytes) || napi_typeof(env, args[1], &type) != napi_ok) return NULL;
  if (type != napi_function) return throw_type(env, "onBatch is needed"), NULL;
  if (max_bytes < 1 || max_bytes > MAX_MESSAGE_BYTES || s->reader.open) return throw_errno(env, "read", EINVAL), NULL;
  if (!reader_start(s, self, args[1], (size_t)max_bytes, &memory, &first_slot)) return NULL;
  napi_create_object(env, &out);
  napi_create_uint32(env, (uint32_t)first_slot, &first);
  napi_set_named_property(env, out, "memory", memory);
  napi_set_named_property(env, out, "firstSlot", first);
  return out;
}

/** receive(): reads all waiting messages now, without the loop */
static napi_value receive(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL) return NULL;
  if (!s->reader.open) return throw_errno(env, "receive", EINVAL), NULL;
  reader_receive(s);
  return NULL;
}

/* rest(isPaused): stops or resumes waking the event loop for this socket. */
static napi_value rest(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  bool is_paused;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL) return NULL;
  if (napi_get_value_bool(env, args[0], &is_paused) != napi_ok) return throw_type(env, "a boolean is needed"), NULL;
  if (!s->reader.open) return throw_errno(env, "rest", EINVAL), NULL;
  reader_pause(s, is_paused);
  return NULL;
}

/* release(): returns the file descriptor, which the caller must then close. It fails while the socket is being read. */
static napi_value release(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS], out = NULL;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL) return NULL;
  if (s->reader.open) return throw_errno(env, "release", EBUSY), NULL;
  answers_free(s);
  napi_create_int32(env, s->fd, &out);
  s->fd = -1;
  return out;
}

/** close(): may be called several times */
static napi_value close_now(napi_env env, napi_callback_info info) {
  napi_value self;
  void *data;
  if (napi_get_cb_info(env, info, NULL, NULL, &self, NULL) == napi_ok && napi_unwrap(env, self, &data) == napi_ok) socket_close(data);
  return NULL;
}

napi_value socket_class(napi_env env) {
#define METHOD(name, function) {name, NULL, function, NULL, NULL, NULL, napi_default_method, NULL}
  const napi_property_descriptor methods[] = {
      METHOD("bind", bind_to),
      METHOD("address", socket_address),
      METHOD("setOption", socket_set_option),
      METHOD("setOptionInBackground", socket_set_option_in_background),
      METHOD("relayNetlink", socket_relay_netlink),
      METHOD("getOption", socket_get_option),
      METHOD("attachFilter", socket_attach_filter),
      METHOD("match", socket_match),
      METHOD("send", send_bytes),
      METHOD("sendTo", send_to),
      METHOD("answer", answer),
      METHOD("forget", forget),
      METHOD("decides", socket_decides),
      METHOD("read", start_reading),
      METHOD("receive", receive),
      METHOD("rest", rest),
      METHOD("release", release),
      METHOD("close", close_now),
  };
  napi_value out = NULL;
  napi_define_class(env, "Socket", NAPI_AUTO_LENGTH, construct, NULL, sizeof methods / sizeof *methods, methods, &out);
  return out;
}
