/*
 * A precise timer on the event loop of a Node environment (the main thread or a worker). It is one timerfd, which lives as long
 * as that environment. src/net/alarm-clock.ts says why Node's timers do not suffice.
 */
#define _GNU_SOURCE
#include "link.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <unistd.h>

#define MAX_DELAY_MS 1e12 /* A longer delay, such as Infinity, turns the alarm off. */

struct alarm {
  napi_env env;
  int fd;
  uv_poll_t poll;
  napi_ref on_ring;
  napi_async_cleanup_hook_handle hook;
};

/* Calls onRing. The timerfd is not read here, so it stays readable until onRing calls setAlarm. */
static void on_expired(uv_poll_t *poll, int status, int events) {
  struct alarm *a = poll->data;
  napi_handle_scope scope;
  napi_value on_ring, result;
  (void)status;
  (void)events;
  if (napi_open_handle_scope(a->env, &scope) != napi_ok) return;
  napi_get_reference_value(a->env, a->on_ring, &on_ring);
  bool has_thrown = napi_make_callback(a->env, NULL, on_ring, on_ring, 0, NULL, &result) == napi_pending_exception;
  if (has_thrown && napi_get_and_clear_last_exception(a->env, &result) == napi_ok) napi_fatal_exception(a->env, result);
  napi_close_handle_scope(a->env, scope);
}

/* setAlarm(ms): replaces the former time. The alarm keeps its loop alive, until Infinity turns it off. */
static napi_value set_alarm(napi_env env, napi_callback_info info) {
  size_t count = 1;
  napi_value arg;
  void *data;
  double ms;
  if (napi_get_cb_info(env, info, &count, &arg, NULL, &data) != napi_ok) return NULL;
  if (napi_get_value_double(env, arg, &ms) != napi_ok) return throw_type(env, "a number is needed"), NULL;
  struct alarm *a = data;
  bool is_off = ms > MAX_DELAY_MS;
  int64_t ns = is_off ? 0 : 1 + (ms > 0 ? (int64_t)(ms * 1e6) : 0); /* 0 turns a timerfd off */
  struct itimerspec when = {.it_value = {.tv_sec = ns / 1000000000, .tv_nsec = ns % 1000000000}};
  if (is_off) uv_unref((uv_handle_t *)&a->poll);
  else uv_ref((uv_handle_t *)&a->poll);
  if (timerfd_settime(a->fd, 0, &when, NULL) != 0) throw_errno(env, "timerfd_settime", errno);
  return NULL;
}

static void on_closed(uv_handle_t *handle) {
  struct alarm *a = handle->data;
  close(a->fd);
  napi_remove_async_cleanup_hook(a->hook);
  free(a);
}

static void on_env_ending(napi_async_cleanup_hook_handle hook, void *data) {
  struct alarm *a = data;
  (void)hook; /* on_closed removes the hook, so that the environment waits until the handle is closed. */
  napi_delete_reference(a->env, a->on_ring);
  uv_close((uv_handle_t *)&a->poll, on_closed);
}

/* openAlarm(onRing): returns setAlarm */
napi_value open_alarm(napi_env env, napi_callback_info info) {
  size_t count = 1;
  napi_value on_ring, out = NULL;
  napi_valuetype type;
  uv_loop_t *loop;
  if (napi_get_cb_info(env, info, &count, &on_ring, NULL, NULL) != napi_ok || napi_get_uv_event_loop(env, &loop) != napi_ok) return NULL;
  if (napi_typeof(env, on_ring, &type) != napi_ok || type != napi_function) return throw_type(env, "a function is needed"), NULL;
  struct alarm *a = calloc(1, sizeof *a);
  if (a == NULL) return throw_errno(env, "timerfd_create", ENOMEM), NULL;
  a->fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  int error = a->fd < 0 ? errno : -uv_poll_init(loop, &a->poll, a->fd);
  if (error != 0) {
    if (a->fd >= 0) close(a->fd);
    free(a);
    return throw_errno(env, "timerfd_create", error), NULL;
  }
  a->env = env;
  a->poll.data = a;
  napi_create_reference(env, on_ring, 1, &a->on_ring);
  napi_add_async_cleanup_hook(env, on_env_ending, a, &a->hook);
  uv_poll_start(&a->poll, UV_READABLE, on_expired);
  uv_unref((uv_handle_t *)&a->poll);
  napi_create_function(env, "setAlarm", NAPI_AUTO_LENGTH, set_alarm, a, &out);
  return out;
}
