// AES-256-GCM in place, by the OpenSSL that is part of Node.

#pragma once
#include "node-api.h"

/** The state of one thread, freed when it ends. NULL if Node does not export OpenSSL. */
void *new_cipher(napi_env env);

// aesGcm(isEncrypting, key, nonce, associated, bytes, tag): see native.ts.
napi_value call_aes_gcm(napi_env env, napi_callback_info info);
