/*
 * Moves a netlink socket to a thread of its own. The kernel handles a request inside send, and makes the next part of a dump
 * inside recv. Both wait for the RTNL lock, even with MSG_DONTWAIT. The Socket gets one end of a socket pair, which never waits:
 *
 *     Socket ── pair ── thread ── netlink ── kernel
 *
 * Messages keep their order. An error of the netlink socket arrives as a message of four bytes: its errno.
 */
#define _GNU_SOURCE
#include "link.h"

#include <errno.h>
#include <linux/netlink.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define MAX_DATAGRAM_BYTES 32768 /* netlink(7) */
#define RETRY_MICROS 10000

struct relay {
  int netlink, pair;
  uint8_t bytes[MAX_DATAGRAM_BYTES];
};

/* Sends to the Socket, and blocks while the pair is full. The netlink socket then overflows, and reports ENOBUFS. */
static void pass_on(struct relay *r, const void *bytes, size_t length) {
  while (send(r->pair, bytes, length, MSG_NOSIGNAL) < 0 && (errno == ENOMEM || errno == ENOBUFS)) usleep(RETRY_MICROS);
}

static void pass_on_error(struct relay *r, int32_t number) {
  if (number != EAGAIN) pass_on(r, &number, sizeof number);
}

static void relay_message(struct relay *r) {
  struct sockaddr_nl sender;
  socklen_t length = sizeof sender;
  ssize_t n = recvfrom(r->netlink, r->bytes, sizeof r->bytes, MSG_DONTWAIT | MSG_TRUNC, (struct sockaddr *)&sender, &length);
  if (n < 0) pass_on_error(r, errno);
  else if (sender.nl_pid != 0) return; /* Other processes may write to a netlink port; only the kernel counts. */
  else if (n > MAX_DATAGRAM_BYTES) pass_on_error(r, EMSGSIZE);
  else pass_on(r, r->bytes, (size_t)n);
}

static void relay_request(struct relay *r) {
  ssize_t n = recv(r->pair, r->bytes, sizeof r->bytes, MSG_DONTWAIT);
  if (n > 0 && send(r->netlink, r->bytes, (size_t)n, MSG_DONTWAIT) < 0) pass_on_error(r, errno);
}

static void *relay_until_closed(void *data) {
  struct relay *r = data;
  pthread_setname_np(pthread_self(), "netlink");
  for (;;) {
    struct pollfd ends[] = {{.fd = r->pair, .events = POLLIN}, {.fd = r->netlink, .events = POLLIN}};
    if (poll(ends, 2, -1) < 0) usleep(RETRY_MICROS);
    else if (ends[0].revents & POLLHUP) break;
    else if (ends[1].revents != 0) relay_message(r); /* Reading comes first: the kernel refuses a dump while one is unread. */
    else relay_request(r);
  }
  close(r->netlink);
  close(r->pair);
  free(r);
  return NULL;
}

/* relayNetlink(): starts the thread. Call it after bind, and before read. */
napi_value socket_relay_netlink(napi_env env, napi_callback_info info) {
  napi_value args[MAX_ARGUMENTS];
  int pair[2];
  struct socket *s = unwrap_socket(env, info, args, NULL);
  if (s == NULL) return NULL;
  if (s->reader.open) return throw_errno(env, "relayNetlink", EBUSY), NULL;
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) != 0) return throw_errno(env, "socketpair", errno), NULL;
  struct relay *r = malloc(sizeof *r);
  if (r != NULL) r->netlink = s->fd, r->pair = pair[1];
  int error = r == NULL ? ENOMEM : start_thread(relay_until_closed, r);
  if (error == 0) return s->fd = pair[0], NULL;
  free(r);
  close(pair[0]);
  close(pair[1]);
  return throw_errno(env, "pthread_create", error), NULL;
}
