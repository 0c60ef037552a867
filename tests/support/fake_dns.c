/* An LD_PRELOAD library that resolves names from files, and never asks a name server. FAKE_DNS_DIR/NAME holds an
 * address, "fail" for a temporary failure, or "hang" to block until the file changes. Each lookup is appended to
 * FAKE_DNS_DIR/log. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <limits.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static FILE *open_entry(const char *name, const char *mode) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/%s", getenv("FAKE_DNS_DIR"), name);
  return fopen(path, mode);
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **out) {
  __typeof__(getaddrinfo) *real = (__typeof__(getaddrinfo) *)dlsym(RTLD_NEXT, "getaddrinfo");
  struct addrinfo numeric = {0};
  if (hints) numeric = *hints;
  numeric.ai_flags |= AI_NUMERICHOST;
  const int code = real(name, service, &numeric, out);
  if (code != EAI_NONAME || !name) return code;

  FILE *log = open_entry("log", "a");
  if (!log) return EAI_SYSTEM;
  fprintf(log, "%s\n", name);
  fclose(log);
  for (;; usleep(5000)) {
    char answer[64];
    FILE *entry = open_entry(name, "r");
    if (!entry) return EAI_NONAME;
    const int words = fscanf(entry, "%63s", answer);
    fclose(entry);
    if (words != 1 || strcmp(answer, "hang") == 0) continue;
    return strcmp(answer, "fail") == 0 ? EAI_AGAIN : real(answer, service, &numeric, out);
  }
}
