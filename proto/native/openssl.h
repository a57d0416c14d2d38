// Declares the parts of OpenSSL 3 that tls.c uses, and Node's way to an SSL_CTX. The symbols are weak:
// each is NULL if Node does not export it.

#pragma once
#include "node-api.h"

#define OPENSSL_FUNCTIONS(F)                                                                                  \
  F(unsigned, OPENSSL_version_major, void)                                                                    \
  F(void *, BIO_meth_new, int, const char *)                                                                  \
  F(int, BIO_meth_set_read, void *, int (*)(void *, char *, int))                                             \
  F(int, BIO_meth_set_write, void *, int (*)(void *, const char *, int))                                      \
  F(int, BIO_meth_set_ctrl, void *, long (*)(void *, int, long, void *))                                      \
  F(void *, BIO_new, const void *)                                                                            \
  F(void, BIO_set_data, void *, void *)                                                                       \
  F(void *, BIO_get_data, void *)                                                                             \
  F(void, BIO_set_flags, void *, int)                                                                         \
  F(void, BIO_clear_flags, void *, int)                                                                       \
  F(void *, SSL_new, void *)                                                                                  \
  F(void, SSL_free, void *)                                                                                   \
  F(void, SSL_set_bio, void *, void *, void *)                                                                \
  F(void, SSL_set_verify, void *, int, int (*)(int, void *))                                                  \
  F(uint64_t, SSL_set_options, void *, uint64_t)                                                              \
  F(long, SSL_ctrl, void *, int, long, void *)                                                                \
  F(int, SSL_accept, void *)                                                                                  \
  F(int, SSL_read_ex, void *, void *, size_t, size_t *)                                                       \
  F(int, SSL_write_ex, void *, const void *, size_t, size_t *)                                                \
  F(int, SSL_version, const void *)                                                                           \
  F(int, SSL_shutdown, void *)                                                                                \
  F(int, SSL_get_error, const void *, int)                                                                    \
  F(long, SSL_get_verify_result, const void *)                                                                \
  F(void *, SSL_get0_peer_certificate, const void *)                                                          \
  F(int, i2d_X509, const void *, uint8_t **)                                                                  \
  F(const char *, X509_verify_cert_error_string, long)                                                        \
  F(unsigned long, ERR_peek_error, void)                                                                      \
  F(const char *, ERR_reason_error_string, unsigned long)                                                     \
  F(void, ERR_clear_error, void)

#define DECLARE(result, name, ...) IN_NODE result name(__VA_ARGS__);
OPENSSL_FUNCTIONS(DECLARE)

enum {
  BIO_TYPE_SOURCE_SINK = 0x400,
  BIO_CTRL_FLUSH = 11,
  BIO_FLAGS_READ = 0x01,
  BIO_FLAGS_SHOULD_RETRY = 0x08,
  SSL_CTRL_MODE = 33,
  SSL_MODE_RELEASE_BUFFERS = 0x10,
  SSL_OP_NO_RENEGOTIATION = 1 << 30,
  SSL_VERIFY_NONE = 0,
  SSL_VERIFY_PEER = 1,
  SSL_VERIFY_FAIL_IF_NO_PEER_CERT = 2,
  SSL_ERROR_WANT_READ = 2,
  SSL_ERROR_ZERO_RETURN = 6,
  SSL3_RT_MAX_PLAIN_LENGTH = 16384,
  TLS1_3_VERSION = 0x304,
  X509_V_OK = 0,
};

// node::crypto::GetSSLCtx of node.h, which has no counterpart in Node-API, and what leads to its first
// argument. A v8::Local is passed like a pointer, and a napi_value is one.
IN_NODE void *current_isolate(void) __asm__("_ZN2v87Isolate10GetCurrentEv");
IN_NODE void *current_context(void *isolate) __asm__("_ZN2v87Isolate17GetCurrentContextEv");
IN_NODE void *ssl_context_of(void *context, napi_value secure_context)
    __asm__("_ZN4node6crypto9GetSSLCtxEN2v85LocalINS1_7ContextEEENS2_INS1_5ValueEEE");

static inline bool has_openssl(void) {
#define IS_THERE(result, name, ...) name &&
  // 32-bit ABIs return a v8::Local in other ways.
  return OPENSSL_FUNCTIONS(IS_THERE) OPENSSL_version_major() == 3 && sizeof(void *) == 8 && current_isolate &&
         current_context && ssl_context_of;
}
