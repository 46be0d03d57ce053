// A stand-in for a node or service with a large heap, for cluster_script.rs. It listens on the port of --http. On SIGTERM its main
// thread exits at once, and another thread keeps the port open for a second: the state that the kernel shows while the last thread
// of a killed process frees its memory.

#include <arpa/inet.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void *linger(void *unused) {
    sleep(1);
    return unused;
}

int main(int argc, char **argv) {
    // Do not outlive a test that was itself killed.
    alarm(300);
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    sigprocmask(SIG_BLOCK, &signals, NULL);

    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    for (int i = 1; i + 1 < argc; i++) {
        if (strcmp(argv[i], "--http") == 0) address.sin_port = htons(atoi(strchr(argv[i + 1], ':') + 1));
    }
    int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 128) != 0) return 2;

    int received;
    sigwait(&signals, &received);
    pthread_t thread;
    pthread_create(&thread, NULL, linger, NULL);
    pthread_exit(NULL);
}
