/*
 * Closes file descriptors on other threads, so that the event loop does not block. close(2) of a packet socket waits for an RCU
 * grace period, 8 to 23 ms, and takes the RTNL lock to leave multicast groups. Threads that wait together share one grace period,
 * so each descriptor gets its own thread, up to MAX_THREADS.
 */
#define _GNU_SOURCE
#include "link.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#define MAX_THREADS 32
#define STACK_BYTES (256 * 1024)

struct waiting {
  int fd;
  struct waiting *next;
};

/* The lock guards the list of waiting descriptors and the count of running threads. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t all_closed = PTHREAD_COND_INITIALIZER;
static struct waiting *waiting;
static int threads;

int start_thread(void *(*run)(void *), void *data) {
  pthread_t thread;
  pthread_attr_t attributes;
  sigset_t all, before;
  pthread_attr_init(&attributes);
  pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
  pthread_attr_setstacksize(&attributes, STACK_BYTES);
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before); /* The new thread inherits the mask, so no signal interrupts it. */
  int error = pthread_create(&thread, &attributes, run, data);
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  pthread_attr_destroy(&attributes);
  return error;
}

static void *close_waiting(void *unused) {
  pthread_setname_np(pthread_self(), "closing");
  pthread_mutex_lock(&lock);
  while (waiting != NULL) {
    struct waiting *first = waiting;
    waiting = first->next;
    pthread_mutex_unlock(&lock);
    close(first->fd);
    free(first);
    pthread_mutex_lock(&lock);
  }
  if (--threads == 0) pthread_cond_broadcast(&all_closed);
  pthread_mutex_unlock(&lock);
  return unused;
}

void close_in_background(int fd) {
  pthread_mutex_lock(&lock);
  if (threads < MAX_THREADS && start_thread(close_waiting, NULL) == 0) threads++;
  struct waiting *added = threads > 0 ? malloc(sizeof *added) : NULL;
  if (added != NULL) {
    *added = (struct waiting){fd, waiting};
    waiting = added;
  }
  pthread_mutex_unlock(&lock);
  if (added == NULL) close(fd); /* Without a thread or memory, blocking is better than a leak. */
}

/* The process waits for these threads at its exit, because the kernel would close the remaining descriptors one after another. */
__attribute__((destructor)) static void finish_closing(void) {
  pthread_mutex_lock(&lock);
  while (threads > 0) pthread_cond_wait(&all_closed, &lock);
  pthread_mutex_unlock(&lock);
}
