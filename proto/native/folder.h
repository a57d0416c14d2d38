// Lists folders and reads some of their small files, in one task of Node's thread pool.

#pragma once
#include "node-api.h"

// listFolders(paths, suffixes, large): see native.ts.
napi_value call_list_folders(napi_env env, napi_callback_info info);
