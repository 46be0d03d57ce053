// Loaded before the C library into a program that ages: puts its wall clock and its monotonic clock ahead by as many seconds as
// the file named by HOLDFAST_BENCH_CLOCK_FILE says at that moment (8 bytes, in the machine's order).
// Cluster time follows the monotonic clock. libfaketime can move that too, but not the deadlines of Rust's futex calls.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t *ahead;
static int (*real_clock_gettime)(clockid_t, struct timespec *);
static long (*real_syscall)(long, ...);

__attribute__((constructor)) static void look_for_offset(void) {
  real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  real_syscall = dlsym(RTLD_NEXT, "syscall");
  const char *name = getenv("HOLDFAST_BENCH_CLOCK_FILE");
  int file = name ? open(name, O_RDONLY | O_CLOEXEC) : -1;
  void *page = file < 0 ? MAP_FAILED : mmap(NULL, sizeof *ahead, PROT_READ, MAP_SHARED, file, 0);
  if (page == MAP_FAILED) {
    fprintf(stderr, "fast_clock: HOLDFAST_BENCH_CLOCK_FILE cannot be read\n");
    _exit(2);
  }
  close(file);
  ahead = page;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  int result = real_clock_gettime(clock, time);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC)) time->tv_sec += *ahead;
  return result;
}

long syscall(long number, ...) {
  long arguments[6];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < 6; i++) arguments[i] = va_arg(list, long);
  va_end(list);
  struct timespec deadline;
  if (number == SYS_futex && (arguments[1] & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET && arguments[3]) {
    deadline = *(struct timespec *)arguments[3];
    deadline.tv_sec = deadline.tv_sec > *ahead ? deadline.tv_sec - *ahead : 0;
    arguments[3] = (long)&deadline;
  }
  return real_syscall(number, arguments[0], arguments[1], arguments[2], arguments[3], arguments[4], arguments[5]);
}
