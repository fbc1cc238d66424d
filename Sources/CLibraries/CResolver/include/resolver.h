// The part of the system's DNS client that `getaddrinfo` leaves out: the servers of a service.
#ifndef ENGRAM_RESOLVER_H
#define ENGRAM_RESOLVER_H

#include <stdint.h>

/// One server of a service, from an SRV record.
typedef struct {
    char host[256];
    uint16_t port;
} engram_service_server;

/// Looks up the SRV records of a name, with the name servers and search domains of `/etc/resolv.conf`. Blocks for up to
/// some seconds.
///
/// `name_server_port` is 0, or the port of a name server on 127.0.0.1 that is asked instead.
/// Returns the number of servers, at most `capacity`, or the negative value of a code such as `HOST_NOT_FOUND`.
int engram_find_service_servers(const char *name, uint16_t name_server_port, engram_service_server *servers, int capacity);

#endif
