#include "resolver.h"

#include <netinet/in.h>
#include <arpa/nameser.h>
#include <netdb.h>
#include <resolv.h>
#include <string.h>

enum {
    // An answer over TCP has at most so many bytes.
    maximum_answer_size = 65535,
    // Seconds for the first try with each name server; the second one may take twice as long.
    timeout = 2,
    tries = 2,
};

static int read_servers(const unsigned char *answer, int length, engram_service_server *servers, int capacity)
{
    ns_msg message;
    if (ns_initparse(answer, length, &message) != 0) return -NO_RECOVERY;
    int count = 0;
    for (int i = 0; i < ns_msg_count(message, ns_s_an) && count < capacity; i++) {
        ns_rr record;
        if (ns_parserr(&message, ns_s_an, i, &record) != 0) return -NO_RECOVERY;
        // Priority, weight and port come before the name.
        if (ns_rr_type(record) != ns_t_srv || ns_rr_rdlen(record) < 7) continue;
        const unsigned char *data = ns_rr_rdata(record);
        servers[count].port = (uint16_t)ns_get16(data + 4);
        int size = dn_expand(ns_msg_base(message), ns_msg_end(message), data + 6, servers[count].host,
                             sizeof servers[count].host);
        if (size < 0) return -NO_RECOVERY;
        count++;
    }
    return count;
}

int engram_find_service_servers(const char *name, uint16_t name_server_port, engram_service_server *servers, int capacity)
{
    struct __res_state state;
    memset(&state, 0, sizeof state);
    if (res_ninit(&state) != 0) return -NO_RECOVERY;
    state.retrans = timeout;
    state.retry = tries;
    if (name_server_port != 0) {
        state.nscount = 1;
        state.nsaddr_list[0].sin_family = AF_INET;
        state.nsaddr_list[0].sin_port = htons(name_server_port);
        state.nsaddr_list[0].sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    }
    unsigned char answer[maximum_answer_size];
    int length = res_nsearch(&state, name, ns_c_in, ns_t_srv, answer, sizeof answer);
    int result = length < 0 ? -state.res_h_errno : read_servers(answer, length, servers, capacity);
    res_nclose(&state);
    return result;
}
