// Preloaded into the node. Counts its syncs, and reports them with its voluntary context switches
// to each client of an abstract Unix socket. See probe.rs.
#define _GNU_SOURCE
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

static _Atomic long syncs;

int fsync(int fd) {
    syncs++;
    return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
    syncs++;
    return syscall(SYS_fdatasync, fd);
}

static void *serve(void *unused) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int length = sprintf(address.sun_path + 1, "yunling-bench-probe-%d", getpid());
    length += offsetof(struct sockaddr_un, sun_path) + 1;
    int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (bind(listener, (struct sockaddr *)&address, length) == 0 && listen(listener, 1) == 0) {
        for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) {
            struct rusage usage;
            getrusage(RUSAGE_SELF, &usage);
            dprintf(client, "%ld %ld", (long)syncs, usage.ru_nvcsw);
        }
    }
    close(listener);
    return unused;
}

__attribute__((constructor)) static void start(void) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, serve, NULL) == 0) pthread_setname_np(thread, "bench-probe");
}
