// The server's end of TLS connections, by the OpenSSL in Node, from buffer to buffer. See `NativeTls` in
// record/native.ts.

#pragma once
#include "node-api.h"

/** Runs once per process, before the other functions. */
void prepare_tls(void);
/** Whether Node exports all that is needed. */
bool has_tls(void);

napi_value call_tls_open(napi_env env, napi_callback_info info);
napi_value call_tls_read(napi_env env, napi_callback_info info);
napi_value call_tls_write(napi_env env, napi_callback_info info);
napi_value call_tls_peer_certificate(napi_env env, napi_callback_info info);
napi_value call_tls_close(napi_env env, napi_callback_info info);
