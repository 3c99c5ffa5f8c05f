// Preloaded into Chromium, so that it does not watch the machine's network interfaces. Otherwise it aborts its requests
// with ERR_NETWORK_CHANGED whenever Docker adds or removes one, and it has no option against that.
#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

int socket(int domain, int type, int protocol) {
    if (domain != AF_NETLINK) return (int)syscall(SYS_socket, domain, type, protocol);
    errno = EAFNOSUPPORT;
    return -1;
}
