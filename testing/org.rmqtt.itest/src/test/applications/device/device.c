/* An MQTT 3.1.1 client like the firmware of a small device: device CA.DER FRAGMENT_LENGTH */
#include <arpa/inet.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tls.h"

enum { CONNECT = 0x10, CONNACK = 0x20, PUBLISH = 0x30, SUBSCRIBE = 0x82 };

struct body {
    size_t size;
    unsigned char bytes[8192];
};

static void add(struct body *body, const void *bytes, size_t size) {
    if (size > sizeof body->bytes - body->size) abort();
    memcpy(body->bytes + body->size, bytes, size);
    body->size += size;
}

static void add_string(struct body *body, const char *variable, const char *suffix) {
    const char *value = getenv(variable);
    uint16_t length = htons(strlen(value) + strlen(suffix));
    add(body, &length, sizeof length);
    add(body, value, strlen(value));
    add(body, suffix, strlen(suffix));
}

static bool write_all(const unsigned char *bytes, size_t size) {
    for (int count; size > 0; bytes += count, size -= count) {
        if ((count = tls_write(bytes, size)) <= 0) return false;
    }
    return true;
}

static bool read_all(unsigned char *bytes, size_t size) {
    for (int count; size > 0; bytes += count, size -= count) {
        if ((count = tls_read(bytes, size)) <= 0) {
            fprintf(stderr, "TLS read failed: %d\n", count);
            return false;
        }
    }
    return true;
}

static bool send_packet(int type, const struct body *body) {
    bool is_long = body->size > 127;
    unsigned char header[] = {type, (body->size & 127) | is_long << 7, body->size >> 7};
    return write_all(header, 2 + is_long) && write_all(body->bytes, body->size);
}

/* Returns the packet's type, or 0 after an error. */
static int receive_packet(struct body *body) {
    unsigned char header[3] = {0};
    if (!read_all(header, 2) || (header[1] > 127 && !read_all(header + 2, 1))) return 0;
    body->size = (header[1] & 127) | header[2] << 7;
    return body->size <= sizeof body->bytes && read_all(body->bytes, body->size) ? header[0] & 0xF0 : 0;
}

static bool log_in(void) {
    struct body body = {0};
    /* user name, password and Clean Session; no Keep Alive */
    add(&body, "\0\4MQTT\4\xC2\0\0", 10);
    add_string(&body, "TOPIC", "");
    add_string(&body, "MQTT_USER", "");
    add_string(&body, "MQTT_PASSWORD", "");
    return send_packet(CONNECT, &body) && receive_packet(&body) == CONNACK && body.bytes[1] == 0;
}

static bool subscribe(void) {
    struct body body = {0};
    add(&body, "\0\1", 2);
    add_string(&body, "TOPIC", "/in/+");
    add(&body, "\0", 1);
    return send_packet(SUBSCRIBE, &body);
}

static void relay(void) {
    struct body in;
    for (int type; (type = receive_packet(&in));) {
        if (type != PUBLISH) continue;
        size_t payload = 2 + (in.bytes[0] << 8 | in.bytes[1]);
        struct body out = {0};
        add_string(&out, "TOPIC", "/out");
        add(&out, in.bytes + payload, in.size - payload);
        if (!send_packet(PUBLISH, &out)) return;
    }
}

int main(int argc, char **argv) {
    static unsigned char ca[4096];
    FILE *file = argc == 3 ? fopen(argv[1], "rb") : NULL;
    if (!file) return 2;
    tls_init(ca, fread(ca, 1, sizeof ca, file), atoi(argv[2]));
    signal(SIGPIPE, SIG_IGN);
    struct sockaddr_in broker = {AF_INET, htons(atoi(getenv("MQTT_PORT"))), {htonl(INADDR_LOOPBACK)}};
    for (;; usleep(200000)) {
        int tcp = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(tcp, (struct sockaddr *) &broker, sizeof broker) == 0) {
            int error = tls_connect(tcp, getenv("MQTT_HOST"));
            if (error) {
                fprintf(stderr, "TLS handshake failed: %d\n", error);
            } else if (log_in() && subscribe()) {
                relay();
            }
        }
        close(tcp);
    }
}
