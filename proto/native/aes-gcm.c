// See aes-gcm.h. node:crypto makes a context for each message and a buffer for each result; this
// keeps one context and needs no buffer. Implements no cryptography itself.

#include "aes-gcm.h"
#include <limits.h>
#include <stdlib.h>

IN_NODE const void *EVP_aes_256_gcm(void);
IN_NODE void *EVP_CIPHER_CTX_new(void);
IN_NODE void EVP_CIPHER_CTX_free(void *);
IN_NODE int EVP_CIPHER_CTX_ctrl(void *, int, int, void *);
IN_NODE int EVP_CipherInit_ex(void *, const void *, void *, const uint8_t *, const uint8_t *, int);
IN_NODE int EVP_CipherUpdate(void *, uint8_t *, int *, const uint8_t *, int);
IN_NODE int EVP_CipherFinal_ex(void *, uint8_t *, int *);
IN_NODE void ERR_clear_error(void);

enum { key_bytes = 32, nonce_bytes = 12, tag_bytes = 16 };
// EVP_CTRL_AEAD_GET_TAG and EVP_CTRL_AEAD_SET_TAG.
enum { get_tag = 0x10, set_tag = 0x11 };

struct cipher {
  /** Made by the first call: most nodes encrypt nothing. */
  void *context;
};

struct span {
  uint8_t *bytes;
  size_t size;
};

struct message {
  struct span key, nonce, associated, content, tag;
};

static void free_cipher(void *data) {
  struct cipher *own = data;
  EVP_CIPHER_CTX_free(own->context);
  free(own);
}

void *new_cipher(napi_env env) {
  const bool has_all = EVP_aes_256_gcm && EVP_CIPHER_CTX_new && EVP_CIPHER_CTX_free && EVP_CIPHER_CTX_ctrl &&
                       EVP_CipherInit_ex && EVP_CipherUpdate && EVP_CipherFinal_ex && ERR_clear_error;
  struct cipher *own = has_all ? calloc(1, sizeof *own) : NULL;
  if (own == NULL || napi_add_env_cleanup_hook(env, free_cipher, own) == 0) return own;
  free(own);
  return NULL;
}

static void *context_of(struct cipher *own) {
  if (own->context != NULL) return own->context;
  void *context = EVP_CIPHER_CTX_new();
  if (context != NULL && EVP_CipherInit_ex(context, EVP_aes_256_gcm(), NULL, NULL, NULL, 1) == 1)
    own->context = context;
  else
    EVP_CIPHER_CTX_free(context);
  return own->context;
}

/** With a null `into`, the bytes are only authenticated. */
static bool update(void *context, uint8_t *into, struct span from) {
  int count = 0;
  return from.size == 0 || (EVP_CipherUpdate(context, into, &count, from.bytes, (int)from.size) == 1 &&
                            (into == NULL || (size_t)count == from.size));
}

enum outcome { is_done, is_not_authentic, has_failed };

static enum outcome transform(void *context, bool is_encrypting, const struct message *message) {
  const bool is_ready =
      context != NULL &&
      EVP_CipherInit_ex(context, NULL, NULL, message->key.bytes, message->nonce.bytes, is_encrypting) == 1 &&
      update(context, NULL, message->associated) && update(context, message->content.bytes, message->content) &&
      (is_encrypting || EVP_CIPHER_CTX_ctrl(context, set_tag, tag_bytes, message->tag.bytes) == 1);
  if (!is_ready) return has_failed;
  // GCM holds nothing back, so this stays empty.
  uint8_t rest[tag_bytes];
  int count = 0;
  if (EVP_CipherFinal_ex(context, rest, &count) != 1) return is_encrypting ? has_failed : is_not_authentic;
  if (is_encrypting && EVP_CIPHER_CTX_ctrl(context, get_tag, tag_bytes, message->tag.bytes) != 1) return has_failed;
  return is_done;
}

static bool read_span(napi_env env, napi_value value, struct span *span) {
  return napi_get_buffer_info(env, value, (void **)&span->bytes, &span->size) == 0 && span->size <= INT_MAX;
}

napi_value call_aes_gcm(napi_env env, napi_callback_info info) {
  size_t count = 6;
  napi_value given[6], result = NULL;
  void *own = NULL;
  bool is_encrypting = false;
  struct message message = {0};
  napi_get_cb_info(env, info, &count, given, NULL, &own);
  const bool is_sound = napi_get_value_bool(env, given[0], &is_encrypting) == 0 &&
                        read_span(env, given[1], &message.key) && message.key.size == key_bytes &&
                        read_span(env, given[2], &message.nonce) && message.nonce.size == nonce_bytes &&
                        read_span(env, given[3], &message.associated) &&
                        read_span(env, given[4], &message.content) &&
                        read_span(env, given[5], &message.tag) && message.tag.size == tag_bytes;
  if (!is_sound) {
    napi_throw_type_error(env, NULL, "aesGcm takes a boolean and five buffers: key 32, nonce 12, tag 16 bytes");
    return NULL;
  }
  const enum outcome outcome = transform(context_of(own), is_encrypting, &message);
  // Node would take what is left in OpenSSL's queue for errors of its next call.
  if (outcome != is_done) ERR_clear_error();
  if (outcome == has_failed) {
    napi_throw_error(env, NULL, "OpenSSL failed in AES-256-GCM");
    return NULL;
  }
  napi_get_boolean(env, outcome == is_done, &result);
  return result;
}
