// Preloaded into a node: resolves "ip-A-B-C-D.test" to A.B.C.D after 100 ms. While the file named by SILENT_DNS_FILE exists,
// look-ups of such names block. No query leaves the process.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **) = dlsym(RTLD_NEXT, "getaddrinfo");
  unsigned a, b, c, d;
  char address[48];
  if (!name || sscanf(name, "ip-%u-%u-%u-%u.test", &a, &b, &c, &d) != 4) return real(name, service, hints, found);
  do usleep(100000);
  while (access(getenv("SILENT_DNS_FILE"), F_OK) == 0);
  snprintf(address, sizeof address, "%u.%u.%u.%u", a, b, c, d);
  return real(address, service, hints, found);
}
