// A stand-in for a node or service with a large heap, for cluster_script.rs. It listens on the port of --http. On SIGTERM or SIGKILL
// its main thread exits at once, and another thread keeps the port open for half a second: the state that the kernel shows while
// the last thread of a killed process frees its memory. A tracer delays that thread's exit, since nothing else can outlast SIGKILL.

#define _GNU_SOURCE
#include <arpa/inet.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

static const useconds_t EXIT_DELAY_MICROSECONDS = 500000;

// The thread sends its ID through channel[0], and the tracer confirms through channel[1] that it has attached.
static int channel[2];

static void check(int succeeded, const char *step) {
    if (succeeded) return;
    perror(step);
    exit(2);
}

static void *linger(void *unused) {
    // Signals must go to the main thread, because they would stop this one for its tracer.
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, NULL);
    pid_t thread = gettid();
    check(write(channel[0], &thread, sizeof thread) == sizeof thread, "send the thread ID");
    for (;;) pause();
    return unused;
}

static void delay_exit(void) {
    pid_t thread;
    check(read(channel[1], &thread, sizeof thread) == sizeof thread, "receive the thread ID");
    check(ptrace(PTRACE_SEIZE, thread, NULL, (void *)PTRACE_O_TRACEEXIT) == 0, "ptrace");
    check(write(channel[1], "", 1) == 1, "confirm");
    waitpid(thread, NULL, __WALL);
    usleep(EXIT_DELAY_MICROSECONDS);
    exit(0);
}

int main(int argc, char **argv) {
    // Do not outlive a test that was itself killed.
    alarm(300);
    check(socketpair(AF_UNIX, SOCK_STREAM, 0, channel) == 0, "socketpair");
    pid_t tracer = fork();
    check(tracer >= 0, "fork");
    close(channel[tracer == 0 ? 0 : 1]);
    if (tracer == 0) delay_exit();
    // Fails harmlessly on a kernel without Yama.
    prctl(PR_SET_PTRACER, tracer);
    pthread_t thread;
    pthread_create(&thread, NULL, linger, NULL);
    char attached;
    check(read(channel[0], &attached, 1) == 1, "await the tracer");

    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    for (int i = 1; i + 1 < argc; i++) {
        if (strcmp(argv[i], "--http") == 0) address.sin_port = htons(atoi(strchr(argv[i + 1], ':') + 1));
    }
    int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    check(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 128) == 0, "listen");
    for (;;) pause();
}
