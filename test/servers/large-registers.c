/*
 * guest.ts preloads this into User-Mode Linux. Debian 12's build keeps a process's extended registers in a buffer of fixed size. On a CPU
 * with AMX the host takes only a larger one, and the guest panics with "ptrace set fp regs failed, errno = 14". This completes the buffer
 * from the present registers of the process.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <linux/ptrace.h>
#include <string.h>
#include <sys/uio.h>

static long (*real_ptrace)(int, int, void *, void *);

__attribute__((constructor)) static void find_real_ptrace(void) { real_ptrace = dlsym(RTLD_NEXT, "ptrace"); }

long ptrace(int request, int pid, void *address, void *data) {
  if (request != PTRACE_SETREGSET || (long)address != NT_X86_XSTATE) return real_ptrace(request, pid, address, data);
  static char registers[32768]; /* The guest has one CPU, and its kernel stacks are too small for this. */
  struct iovec *given = data, whole = {registers, sizeof registers};
  if (real_ptrace(PTRACE_GETREGSET, pid, address, &whole) < 0) return -1;
  memcpy(registers, given->iov_base, given->iov_len < whole.iov_len ? given->iov_len : whole.iov_len);
  return real_ptrace(request, pid, address, &whole);
}
