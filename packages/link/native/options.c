/** The methods of `Socket` for options, filter, match and address. */
#define _GNU_SOURCE
#include "link.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define MAX_OPTION_BYTES 4096

/* Returns a new Uint8Array with a copy of the bytes. */
static napi_value copy_to_array(napi_env env, const void *bytes, size_t length) {
  napi_value buffer, out = NULL;
  void *data;
  if (napi_create_arraybuffer(env, length, &data, &buffer) != napi_ok) return NULL;
  if (length > 0) memcpy(data, bytes, length); /* `data` may be NULL otherwise */
  napi_create_typedarray(env, napi_uint8_array, length, buffer, 0, &out);
  return out;
}

/* address(): returns the sockaddr to which the socket is bound. */
napi_value socket_address(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct sockaddr_storage name;
  socklen_t length = sizeof name;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL) return NULL;
  if (getsockname(s->fd, (struct sockaddr *)&name, &length) != 0) return throw_errno(env, "getsockname", errno), NULL;
  return copy_to_array(env, &name, length);
}

/* setOption(level, name, integer or bytes) */
napi_value socket_set_option(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  int level, name, number;
  struct bytes value = {(uint8_t *)&number, sizeof number};
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || !int_of(env, args[0], &level) || !int_of(env, args[1], &name)) return NULL;
  if (napi_get_value_int32(env, args[2], &number) != napi_ok && !bytes_of(env, args[2], napi_uint8_array, &value)) return NULL;
  if (setsockopt(s->fd, level, name, value.data, (socklen_t)value.length) != 0) throw_errno(env, "setsockopt", errno);
  return NULL;
}

/**
 * A setsockopt call that runs in the thread pool. It has a duplicate of the descriptor, so the Socket may be closed meanwhile.
 */
struct setting {
  napi_async_work work;
  napi_deferred outcome;
  int fd, level, name, error;
  socklen_t length;
  uint8_t value[];
};

static void apply_setting(napi_env env, void *data) {
  struct setting *o = data;
  (void)env;
  if (setsockopt(o->fd, o->level, o->name, o->value, o->length) != 0) o->error = errno;
  close(o->fd);
}

static void report_setting(napi_env env, napi_status status, void *data) {
  struct setting *o = data;
  napi_value outcome = NULL;
  (void)status;
  if (o->error == 0) napi_get_undefined(env, &outcome);
  else outcome = errno_name(env, o->error);
  napi_resolve_deferred(env, o->outcome, outcome);
  napi_delete_async_work(env, o->work);
  free(o);
}

/* setOptionInBackground(level, name, bytes): a promise of the errno's name, or of undefined */
napi_value socket_set_option_in_background(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS], label, promise;
  int level, name;
  struct bytes value;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || !int_of(env, args[0], &level) || !int_of(env, args[1], &name)) return NULL;
  if (!bytes_of(env, args[2], napi_uint8_array, &value)) return NULL;
  if (value.length < 1 || value.length > MAX_OPTION_BYTES) return throw_errno(env, "setsockopt", EINVAL), NULL;
  struct setting *o = malloc(sizeof *o + value.length);
  if (o == NULL) return throw_errno(env, "setsockopt", ENOMEM), NULL;
  *o = (struct setting){.fd = fcntl(s->fd, F_DUPFD_CLOEXEC, 0), .level = level, .name = name, .length = (socklen_t)value.length};
  if (o->fd < 0) return throw_errno(env, "fcntl", errno), free(o), NULL;
  memcpy(o->value, value.data, value.length);
  s->closes_slowly = true; /* close(2) undoes the option, and so waits for the same lock of the kernel. */
  bool is_queued = napi_create_string_utf8(env, "setsockopt", NAPI_AUTO_LENGTH, &label) == napi_ok &&
                   napi_create_promise(env, &o->outcome, &promise) == napi_ok &&
                   napi_create_async_work(env, NULL, label, apply_setting, report_setting, o, &o->work) == napi_ok &&
                   napi_queue_async_work(env, o->work) == napi_ok;
  if (is_queued) return promise;
  close(o->fd);
  free(o);
  return NULL;
}

/* getOption(level, name, maxBytes): returns the option's bytes. */
napi_value socket_get_option(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  uint8_t value[MAX_OPTION_BYTES];
  int level, name, max_bytes;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || !int_of(env, args[0], &level) || !int_of(env, args[1], &name) || !int_of(env, args[2], &max_bytes)) return NULL;
  if (max_bytes < 0 || max_bytes > MAX_OPTION_BYTES) return throw_errno(env, "getsockopt", EINVAL), NULL;
  socklen_t length = (socklen_t)max_bytes;
  if (getsockopt(s->fd, level, name, value, &length) != 0) return throw_errno(env, "getsockopt", errno), NULL;
  return copy_to_array(env, value, length < (socklen_t)max_bytes ? length : (socklen_t)max_bytes);
}

/** attachFilter(struct sock_filter[]): setOption cannot do this, because the option's value contains a pointer. */
napi_value socket_attach_filter(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  struct bytes program;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || !bytes_of(env, args[0], napi_uint8_array, &program)) return NULL;
  struct sock_fprog code = {(unsigned short)(program.length / sizeof(struct sock_filter)), (struct sock_filter *)program.data};
  if (setsockopt(s->fd, SOL_SOCKET, SO_ATTACH_FILTER, &code, sizeof code) != 0) throw_errno(env, "setsockopt", errno);
  return NULL;
}

/* match(offsets, width, concatenated keys): replaces the filter of match.c. After match(undefined), every message passes. */
napi_value socket_match(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  napi_valuetype type;
  struct bytes offsets, keys;
  struct match *new_match = NULL;
  int width;
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL || napi_typeof(env, args[0], &type) != napi_ok) return NULL;
  if (type != napi_undefined) {
    if (!bytes_of(env, args[0], napi_uint32_array, &offsets) || !int_of(env, args[1], &width)) return NULL;
    if (!bytes_of(env, args[2], napi_uint8_array, &keys)) return NULL;
    if (width > 0 && keys.length % (size_t)width == 0)
      new_match = match_new((uint32_t *)(void *)offsets.data, offsets.length, (size_t)width, keys.data, keys.length / (size_t)width);
    if (new_match == NULL) return napi_throw_range_error(env, NULL, "1 to 8 offsets, a width of 1 to 16, and keys of that width"), NULL;
  }
  match_free(s->match);
  s->match = new_match;
  return NULL;
}
