#include <assert.h>
#include <wolfssl/options.h>
#include <wolfssl/ssl.h>

#include "tls.h"

static WOLFSSL_CTX *context;
static WOLFSSL *client;

void tls_init(const unsigned char *ca, size_t size, int fragment_length) {
    wolfSSL_Init();
    context = wolfSSL_CTX_new(wolfTLS_client_method());
    wolfSSL_CTX_set_verify(context, WOLFSSL_VERIFY_PEER, NULL);
    int result = wolfSSL_CTX_load_verify_buffer(context, ca, size, WOLFSSL_FILETYPE_ASN1);
    if (result == WOLFSSL_SUCCESS && fragment_length) result = wolfSSL_CTX_UseMaxFragment(context, fragment_code(fragment_length));
    assert(result == WOLFSSL_SUCCESS);
}

int tls_connect(int socket, const char *host) {
    wolfSSL_free(client);
    client = wolfSSL_new(context);
    wolfSSL_set_fd(client, socket);
    wolfSSL_check_domain_name(client, host);
    int result = wolfSSL_connect(client);
    return result == WOLFSSL_SUCCESS ? 0 : wolfSSL_get_error(client, result);
}

int tls_read(unsigned char *bytes, size_t size) {
    return wolfSSL_read(client, bytes, size);
}

int tls_write(const unsigned char *bytes, size_t size) {
    return wolfSSL_write(client, bytes, size);
}
