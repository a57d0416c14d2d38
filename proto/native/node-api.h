// Declares the parts of Node-API and libuv in use. Their ABIs are stable, so Node's headers are not
// needed.

#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** A function that is NULL if Node does not export it. */
#define IN_NODE extern __attribute__((weak))

typedef struct napi_env__ *napi_env;
typedef struct napi_value__ *napi_value;
typedef struct napi_callback_info__ *napi_callback_info;
typedef struct napi_deferred__ *napi_deferred;
typedef struct napi_async_work__ *napi_async_work;
typedef struct napi_ref__ *napi_ref;
typedef struct napi_handle_scope__ *napi_handle_scope;
typedef struct napi_async_cleanup_hook_handle__ *napi_async_cleanup_hook_handle;
typedef napi_value (*napi_callback)(napi_env env, napi_callback_info info);
typedef void (*napi_finalize)(napi_env env, void *data, void *hint);

extern int napi_get_cb_info(napi_env, napi_callback_info, size_t *, napi_value *, napi_value *, void **);
extern int napi_get_buffer_info(napi_env, napi_value, void **, size_t *);
extern int napi_get_value_uint32(napi_env, napi_value, uint32_t *);
extern int napi_get_value_int64(napi_env, napi_value, int64_t *);
extern int napi_get_value_double(napi_env, napi_value, double *);
extern int napi_get_value_bool(napi_env, napi_value, bool *);
extern int napi_get_boolean(napi_env, bool, napi_value *);
extern int napi_create_uint32(napi_env, uint32_t, napi_value *);
extern int napi_create_double(napi_env, double, napi_value *);
extern int napi_create_string_utf8(napi_env, const char *, size_t, napi_value *);
extern int napi_create_promise(napi_env, napi_deferred *, napi_value *);
extern int napi_resolve_deferred(napi_env, napi_deferred, napi_value);
extern int napi_create_async_work(napi_env, napi_value, napi_value, void (*)(napi_env, void *),
                                  void (*)(napi_env, int, void *), void *, napi_async_work *);
extern int napi_queue_async_work(napi_env, napi_async_work);
extern int napi_delete_async_work(napi_env, napi_async_work);
extern int napi_create_function(napi_env, const char *, size_t, napi_callback, void *, napi_value *);
extern int napi_set_named_property(napi_env, napi_value, const char *, napi_value);
extern int napi_set_instance_data(napi_env, void *, napi_finalize, void *);
extern int napi_add_env_cleanup_hook(napi_env, void (*)(void *), void *);
extern int napi_throw_error(napi_env, const char *, const char *);
extern int napi_throw_type_error(napi_env, const char *, const char *);
extern int napi_get_array_length(napi_env, napi_value, uint32_t *);
extern int napi_get_element(napi_env, napi_value, uint32_t, napi_value *);
extern int napi_create_reference(napi_env, napi_value, uint32_t, napi_ref *);
extern int napi_get_reference_value(napi_env, napi_ref, napi_value *);
extern int napi_delete_reference(napi_env, napi_ref);
extern int napi_open_handle_scope(napi_env, napi_handle_scope *);
extern int napi_close_handle_scope(napi_env, napi_handle_scope);
extern int napi_make_callback(napi_env, void *, napi_value, napi_value, size_t, const napi_value *,
                              napi_value *);
extern int napi_is_exception_pending(napi_env, bool *);
extern int napi_get_and_clear_last_exception(napi_env, napi_value *);
extern int napi_fatal_exception(napi_env, napi_value);
extern int napi_add_async_cleanup_hook(napi_env, void (*)(napi_async_cleanup_hook_handle, void *), void *,
                                       napi_async_cleanup_hook_handle *);
extern int napi_remove_async_cleanup_hook(napi_async_cleanup_hook_handle);
extern int napi_get_uv_event_loop(napi_env, void **);

// UV_POLL of uv_handle_type, and UV_READABLE of uv_poll_event.
enum { uv_poll_type = 8, uv_readable = 1 };
extern size_t uv_handle_size(int);
extern int uv_poll_init(void *loop, void *poll, int descriptor);
extern int uv_poll_start(void *poll, int events, void (*)(void *poll, int status, int events));
extern void uv_unref(void *handle);
extern void uv_close(void *handle, void (*)(void *handle));
