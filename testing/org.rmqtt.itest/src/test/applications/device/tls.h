/* What device.c needs from a TLS library, for one connection at a time. */
#include <stddef.h>

/* Trusts a CA certificate in DER. A fragment length of 0 means the library's default. */
void tls_init(const unsigned char *ca, size_t size, int fragment_length);

/* Verifies the server's certificate and name. Returns 0, or the library's error code. */
int tls_connect(int socket, const char *host);

/* These return the number of bytes, which is not positive after an error. */
int tls_read(unsigned char *bytes, size_t size);
int tls_write(const unsigned char *bytes, size_t size);

/* The code of RFC 6066 for 512, 1024, 2048 or 4096 bytes. */
static inline int fragment_code(int length) {
    return __builtin_ctz(length) - 8;
}
