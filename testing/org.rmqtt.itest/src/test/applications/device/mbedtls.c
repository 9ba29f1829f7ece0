#include <assert.h>
#include <mbedtls/ctr_drbg.h>
#include <mbedtls/entropy.h>
#include <mbedtls/net_sockets.h>
#include <mbedtls/ssl.h>

#include "tls.h"

static mbedtls_ssl_context client;

void tls_init(const unsigned char *ca, size_t size, int fragment_length) {
    static mbedtls_entropy_context entropy;
    static mbedtls_ctr_drbg_context generator;
    static mbedtls_x509_crt anchor;
    static mbedtls_ssl_config config;
    mbedtls_entropy_init(&entropy);
    mbedtls_ctr_drbg_init(&generator);
    mbedtls_x509_crt_init(&anchor);
    mbedtls_ssl_config_init(&config);
    mbedtls_ssl_init(&client);
    int error = mbedtls_ctr_drbg_seed(&generator, mbedtls_entropy_func, &entropy, NULL, 0);
    error |= mbedtls_x509_crt_parse_der(&anchor, ca, size);
    error |= mbedtls_ssl_config_defaults(&config, MBEDTLS_SSL_IS_CLIENT, MBEDTLS_SSL_TRANSPORT_STREAM, MBEDTLS_SSL_PRESET_DEFAULT);
    mbedtls_ssl_conf_rng(&config, mbedtls_ctr_drbg_random, &generator);
    mbedtls_ssl_conf_ca_chain(&config, &anchor, NULL);
    if (fragment_length) error |= mbedtls_ssl_conf_max_frag_len(&config, fragment_code(fragment_length));
    error |= mbedtls_ssl_setup(&client, &config);
    assert(!error);
}

int tls_connect(int socket, const char *host) {
    static mbedtls_net_context tcp;
    tcp.fd = socket;
    mbedtls_ssl_session_reset(&client);
    mbedtls_ssl_set_hostname(&client, host);
    mbedtls_ssl_set_bio(&client, &tcp, mbedtls_net_send, mbedtls_net_recv, NULL);
    return mbedtls_ssl_handshake(&client);
}

int tls_read(unsigned char *bytes, size_t size) {
    return mbedtls_ssl_read(&client, bytes, size);
}

int tls_write(const unsigned char *bytes, size_t size) {
    return mbedtls_ssl_write(&client, bytes, size);
}
