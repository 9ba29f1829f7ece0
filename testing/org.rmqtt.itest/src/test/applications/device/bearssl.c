#include <bearssl.h>
#include <stdlib.h>
#include <unistd.h>

#include "tls.h"

enum { FULL_RECORD = 16384 };

static br_ssl_client_context client;
static br_sslio_context stream;
static int tcp;

static void append_name(void *context, const void *bytes, size_t size) {
    br_x500_name *name = context;
    name->data = realloc(name->data, name->len + size);
    memcpy(name->data + name->len, bytes, size);
    name->len += size;
}

static int tcp_read(void *context, unsigned char *bytes, size_t size) {
    int count = read(tcp, bytes, size);
    return count > 0 ? count : -1;
}

static int tcp_write(void *context, const unsigned char *bytes, size_t size) {
    return write(tcp, bytes, size);
}

void tls_init(const unsigned char *ca, size_t size, int fragment_length) {
    static br_x509_decoder_context decoder;
    static br_x509_trust_anchor anchor = {.flags = BR_X509_TA_CA};
    static br_x509_minimal_context validator;
    static unsigned char in[BR_SSL_BUFSIZE_INPUT], out[BR_SSL_BUFSIZE_OUTPUT];
    br_x509_decoder_init(&decoder, append_name, &anchor.dn);
    br_x509_decoder_push(&decoder, ca, size);
    anchor.pkey = *br_x509_decoder_get_pkey(&decoder);
    br_ssl_client_init_full(&client, &validator, &anchor, 1);
    /* BearSSL requests the fragment length that its buffers hold */
    size_t unused = fragment_length ? FULL_RECORD - fragment_length : 0;
    br_ssl_engine_set_buffers_bidi(&client.eng, in, sizeof in - unused, out, sizeof out - unused);
}

int tls_connect(int socket, const char *host) {
    tcp = socket;
    br_ssl_client_reset(&client, host, 1);
    br_sslio_init(&stream, &client.eng, tcp_read, NULL, tcp_write, NULL);
    br_sslio_flush(&stream);
    return br_ssl_engine_last_error(&client.eng);
}

int tls_read(unsigned char *bytes, size_t size) {
    int count = br_sslio_read(&stream, bytes, size);
    return count > 0 ? count : -br_ssl_engine_last_error(&client.eng);
}

int tls_write(const unsigned char *bytes, size_t size) {
    int count = br_sslio_write(&stream, bytes, size);
    return br_sslio_flush(&stream) == 0 ? count : -1;
}
