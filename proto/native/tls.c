// See tls.h. Only moves bytes: the protocol, its cryptography and the checks of certificates are OpenSSL's.

#include "tls.h"
#include "openssl.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/** Memory of the current call, and how much of it is read or written. */
struct cursor {
  uint8_t *bytes;
  size_t size, used;
};

// As `TlsState` in record/native.ts.
enum state { in_handshake, is_open, has_ended };

struct session {
  /** NULL once it is closed. */
  void *ssl;
  /** Node's callback for session tickets uses the SecureContext. */
  napi_ref secure_context;
  enum state state;
  struct cursor input, output;
  /** OpenSSL reads twice for a record. Tiny ones, above all key updates, take long for their bytes. */
  int reads_left;
};

enum { reads_per_call_max = 128, reason_bytes_max = 160 };

static size_t least(size_t one, size_t other) {
  return one < other ? one : other;
}

static int read_input(void *bio, char *into, int wanted) {
  struct session *own = BIO_get_data(bio);
  const size_t count = least((size_t)wanted, own->input.size - own->input.used);
  if (count == 0 || own->reads_left == 0) {
    BIO_set_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY);
    return -1;
  }
  BIO_clear_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY);
  memcpy(into, own->input.bytes + own->input.used, count);
  own->input.used += count;
  own->reads_left--;
  return (int)count;
}

static int write_output(void *bio, const char *from, int count) {
  struct cursor *output = &((struct session *)BIO_get_data(bio))->output;
  BIO_clear_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY);
  if ((size_t)count > output->size - output->used) return -1;
  memcpy(output->bytes + output->used, from, (size_t)count);
  output->used += (size_t)count;
  return count;
}

static long control(void *bio, int command, long number, void *pointer) {
  (void)bio, (void)number, (void)pointer;
  return command == BIO_CTRL_FLUSH;
}

static void *bio_method;

void prepare_tls(void) {
  void *method = has_openssl() ? BIO_meth_new(BIO_TYPE_SOURCE_SINK, "buffers") : NULL;
  if (method != NULL && BIO_meth_set_read(method, read_input) && BIO_meth_set_write(method, write_output) &&
      BIO_meth_set_ctrl(method, control))
    bio_method = method;
}

bool has_tls(void) {
  return bio_method != NULL;
}

/** Node and this file share OpenSSL's queue of errors, and would take each other's for their own. */
static void clear_errors(void) {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

/** Ends the session, and returns the reason as a string. */
static napi_value fail_with(napi_env env, struct session *own, const char *reason) {
  clear_errors();
  SSL_free(own->ssl);
  own->ssl = NULL;
  napi_value result = NULL;
  napi_create_string_utf8(env, reason, strlen(reason), &result);
  return result;
}

/** After an error of OpenSSL. */
static napi_value fail(napi_env env, struct session *own) {
  const long verified = SSL_get_verify_result(own->ssl);
  const char *reason = ERR_reason_error_string(ERR_peek_error());
  if (verified == X509_V_OK) return fail_with(env, own, reason == NULL ? "an error in OpenSSL" : reason);
  char text[reason_bytes_max];
  snprintf(text, sizeof text, "untrusted certificate: %s", X509_verify_cert_error_string(verified));
  return fail_with(env, own, text);
}

static napi_value number(napi_env env, size_t value) {
  napi_value result = NULL;
  napi_create_uint32(env, (uint32_t)value, &result);
  return result;
}

static napi_value refuse(napi_env env) {
  napi_throw_type_error(env, NULL, "a closed TLS session, or other arguments than those of NativeTls");
  return NULL;
}

static bool get_cursor(napi_env env, napi_value buffer, struct cursor *cursor) {
  cursor->used = 0;
  return napi_get_buffer_info(env, buffer, (void **)&cursor->bytes, &cursor->size) == 0;
}

/** Gets the arguments. Returns the first, a session, without the memory of its last call; or NULL. */
static struct session *begin_call(napi_env env, napi_callback_info info, size_t count, napi_value *given) {
  struct session *own = NULL;
  napi_get_cb_info(env, info, &count, given, NULL, NULL);
  if (napi_get_value_external(env, given[0], (void **)&own) != 0) return NULL;
  own->input = own->output = (struct cursor){0};
  own->reads_left = reads_per_call_max;
  clear_errors();
  return own;
}

static void free_session(napi_env env, void *data, void *hint) {
  (void)hint;
  struct session *own = data;
  SSL_free(own->ssl);
  if (own->secure_context != NULL) napi_delete_reference(env, own->secure_context);
  free(own);
}

/** Fails the handshake for an untrusted certificate. Node's own checks of certificates call this, too. */
static int keep_verdict(int is_trusted, void *store) {
  (void)store;
  return is_trusted;
}

static bool set_up(struct session *own, void *context, int verify_mode) {
  own->ssl = SSL_new(context);
  void *bio = own->ssl == NULL ? NULL : BIO_new(bio_method);
  if (bio == NULL) return false;
  BIO_set_data(bio, own);
  SSL_set_bio(own->ssl, bio, bio);
  SSL_set_verify(own->ssl, verify_mode, keep_verdict);
  SSL_set_options(own->ssl, SSL_OP_NO_RENEGOTIATION);
  SSL_ctrl(own->ssl, SSL_CTRL_MODE, SSL_MODE_RELEASE_BUFFERS, NULL);
  return true;
}

napi_value call_tls_open(napi_env env, napi_callback_info info) {
  size_t count = 3;
  napi_value given[3], result = NULL;
  bool asks = false, requires = false;
  napi_get_cb_info(env, info, &count, given, NULL, NULL);
  void *context = ssl_context_of(current_context(current_isolate()), given[0]);
  if (context == NULL || napi_get_value_bool(env, given[1], &asks) != 0 ||
      napi_get_value_bool(env, given[2], &requires) != 0)
    return refuse(env);
  const int optional_mode = asks ? SSL_VERIFY_PEER : SSL_VERIFY_NONE;
  const int verify_mode = requires ? SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT : optional_mode;
  struct session *own = calloc(1, sizeof *own);
  if (own == NULL) return NULL;
  if (set_up(own, context, verify_mode) && napi_create_reference(env, given[0], 1, &own->secure_context) == 0 &&
      napi_create_external(env, own, free_session, NULL, &result) == 0)
    return result;
  clear_errors();
  free_session(env, own, NULL);
  return NULL;
}

/** Returns false on an error. */
static bool decrypt(struct session *own, struct cursor *into) {
  int result = 1;
  if (own->state == in_handshake) {
    result = SSL_accept(own->ssl);
    // Node may have given the context a callback that records a failure and lets the handshake go on.
    if (SSL_get_verify_result(own->ssl) != X509_V_OK) return false;
    if (result == 1) own->state = is_open;
  }
  while (result == 1 && into->used < into->size) {
    size_t count = 0;
    result = SSL_read_ex(own->ssl, into->bytes + into->used, into->size - into->used, &count);
    if (result == 1) into->used += count;
  }
  if (result == 1) return true;
  const int error = SSL_get_error(own->ssl, result);
  if (error == SSL_ERROR_ZERO_RETURN) own->state = has_ended;
  return error == SSL_ERROR_ZERO_RETURN || error == SSL_ERROR_WANT_READ;
}

napi_value call_tls_read(napi_env env, napi_callback_info info) {
  napi_value given[5];
  struct cursor into, counts;
  struct session *own = begin_call(env, info, 5, given);
  const bool is_sound = own != NULL && own->ssl != NULL && get_cursor(env, given[1], &own->input) &&
                        get_cursor(env, given[2], &into) && get_cursor(env, given[3], &own->output) &&
                        get_cursor(env, given[4], &counts) && counts.size == 3 * sizeof(uint32_t);
  if (!is_sound) return refuse(env);
  const bool was_open = own->state == is_open;
  const bool is_well = decrypt(own, &into);
  const uint32_t used[] = {(uint32_t)own->input.used, (uint32_t)into.used, (uint32_t)own->output.used};
  memcpy(counts.bytes, used, sizeof used);
  if (!is_well) return fail(env, own);
  // The only reply in TLS 1.2 is the warning with which OpenSSL declines.
  if (was_open && own->output.used > 0 && SSL_version(own->ssl) < TLS1_3_VERSION)
    return fail_with(env, own, "renegotiation is not supported");
  clear_errors();
  return number(env, own->state);
}

static bool write_record(struct session *own, const uint8_t *bytes, size_t size) {
  size_t count = 0;
  return SSL_write_ex(own->ssl, bytes, size, &count) == 1 && count == size;
}

/** Encrypts in full records; `record` gathers the bytes of one that spans several pieces. */
static bool encrypt(struct session *own, struct cursor piece, struct cursor *record) {
  while (piece.used < piece.size) {
    const uint8_t *from = piece.bytes + piece.used;
    const size_t count = least(piece.size - piece.used, record->size - record->used);
    piece.used += count;
    if (count < record->size) {
      memcpy(record->bytes + record->used, from, count);
      record->used += count;
      if (record->used < record->size) return true;
      from = record->bytes;
      record->used = 0;
    }
    if (!write_record(own, from, record->size)) return false;
  }
  return true;
}

napi_value call_tls_write(napi_env env, napi_callback_info info) {
  napi_value given[3], element;
  uint32_t piece_count = 0;
  uint8_t gathered[SSL3_RT_MAX_PLAIN_LENGTH];
  struct cursor piece, record = {gathered, sizeof gathered, 0};
  struct session *own = begin_call(env, info, 3, given);
  const bool is_sound = own != NULL && own->ssl != NULL && own->state != in_handshake &&
                        napi_get_array_length(env, given[1], &piece_count) == 0 &&
                        get_cursor(env, given[2], &own->output);
  if (!is_sound) return refuse(env);
  for (uint32_t at = 0; at < piece_count; at++) {
    if (napi_get_element(env, given[1], at, &element) != 0 || !get_cursor(env, element, &piece)) return refuse(env);
    if (!encrypt(own, piece, &record)) return fail(env, own);
  }
  if (record.used > 0 && !write_record(own, record.bytes, record.used)) return fail(env, own);
  return number(env, own->output.used);
}

napi_value call_tls_peer_certificate(napi_env env, napi_callback_info info) {
  napi_value given, result = NULL;
  struct session *own = begin_call(env, info, 1, &given);
  if (own == NULL || own->ssl == NULL || own->state != is_open) return refuse(env);
  const void *certificate = SSL_get0_peer_certificate(own->ssl);
  if (certificate == NULL) return NULL;
  const int size = i2d_X509(certificate, NULL);
  uint8_t *bytes = NULL;
  if (size > 0 && napi_create_buffer(env, (size_t)size, (void **)&bytes, &result) == 0 &&
      i2d_X509(certificate, &bytes) == size)
    return result;
  clear_errors();
  napi_throw_error(env, NULL, "OpenSSL cannot encode the client's certificate");
  return NULL;
}

napi_value call_tls_close(napi_env env, napi_callback_info info) {
  napi_value given[2];
  struct session *own = begin_call(env, info, 2, given);
  if (own == NULL || !get_cursor(env, given[1], &own->output)) return refuse(env);
  if (own->ssl != NULL && own->state != in_handshake) SSL_shutdown(own->ssl);
  clear_errors();
  SSL_free(own->ssl);
  own->ssl = NULL;
  return number(env, own->output.used);
}
