/*
 * An LD_PRELOAD library that imitates the clock of a host that has slept: CLOCK_MONOTONIC lags by
 * the number of milliseconds in the file $SOAK_SLEPT, a native 64-bit integer. The test raises that
 * number while the host's processes are stopped.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S 1000000000
#define NS_PER_MS 1000000
/* No monotonic clock has run for this long, and every wall clock has. */
#define WALL_CLOCK_S_MIN 1000000000

static const int64_t never = 0;
static const volatile int64_t *sleptMs = &never;
static int (*readClock)(clockid_t, struct timespec *);

__attribute__((constructor)) static void start(void) {
  readClock = dlsym(RTLD_NEXT, "clock_gettime");
  const char *path = getenv("SOAK_SLEPT");
  int fd = path ? open(path, O_RDONLY) : -1;
  if (fd < 0) return;
  void *mapped = mmap(NULL, sizeof(int64_t), PROT_READ, MAP_SHARED, fd, 0);
  if (mapped != MAP_FAILED) sleptMs = mapped;
  close(fd);
}

static struct timespec shifted(const struct timespec *time, int64_t ms) {
  int64_t ns = (int64_t)time->tv_sec * NS_PER_S + time->tv_nsec + ms * NS_PER_MS;
  return (struct timespec){ns / NS_PER_S, ns % NS_PER_S};
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  int64_t ms;
  int result;
  /* A time from before a sleep must not be combined with the lag from after it. */
  do {
    ms = *sleptMs;
    result = readClock ? readClock(clock, time) : syscall(SYS_clock_gettime, clock, time);
  } while (ms != *sleptMs);
  if (clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE) *time = shifted(time, -ms);
  return result;
}

/* The kernel compares a deadline with its own clock, which does not lag. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                           const struct timespec *deadline) {
  __typeof__(pthread_cond_timedwait) *real = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  struct timespec later = shifted(deadline, deadline->tv_sec < WALL_CLOCK_S_MIN ? *sleptMs : 0);
  return real(condition, mutex, &later);
}
