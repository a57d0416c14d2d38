// Works on sockets that Node owns, without Node's streams: accepts, sends, and waits for room.

#pragma once
#include "node-api.h"

/** The data of the functions below; freed when the thread ends. NULL on failure. */
void *new_sender(napi_env env);

/** The file mappings of a sender, which `call_forget_file` releases. */
struct windows *windows_of(void *sender);

// acceptWaiting(listener): see native.ts.
napi_value call_accept_waiting(napi_env env, napi_callback_info info);

// sendSpans(socket, spans, hasMore): see native.ts.
napi_value call_send_spans(napi_env env, napi_callback_info info);

// forgetFile(descriptor): see native.ts.
napi_value call_forget_file(napi_env env, napi_callback_info info);

// whenWritable(socket, callback): see native.ts.
napi_value call_when_writable(napi_env env, napi_callback_info info);
