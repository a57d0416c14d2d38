// Creates a folder with one durable file, in one task of Node's thread pool.

#pragma once
#include "node-api.h"

// makeFolder(path, name, temporary, content): see native.ts.
napi_value call_make_folder(napi_env env, napi_callback_info info);
