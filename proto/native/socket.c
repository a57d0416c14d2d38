// See socket.h.

#define _GNU_SOURCE
#include "socket.h"
#include "page-cache.h"
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <unistd.h>

struct sender {
  napi_env env;
  napi_async_cleanup_hook_handle hook;
  struct windows windows;
  /**
   * libuv allows one watcher per descriptor, and Node has that of each socket. So waiting sockets are in
   * this epoll set, which the event loop watches; closing a socket removes it. -1 until the first wait.
   */
  int set;
  /** Weak references, by descriptor. That of a closed socket stays until its number waits again. */
  napi_ref *callbacks;
  size_t callback_count;
  /** A uv_poll_t, whose size only libuv knows. */
  _Alignas(max_align_t) char poll[];
};

napi_value call_accept_waiting(napi_env env, napi_callback_info info) {
  size_t count = 1;
  napi_value given, result = NULL;
  uint32_t listener = 0;
  napi_get_cb_info(env, info, &count, &given, NULL, NULL);
  const bool is_sound = napi_get_value_uint32(env, given, &listener) == 0;
  const int socket = is_sound ? accept4((int)listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC) : -1;
  napi_create_double(env, socket, &result);
  return result;
}

/** Bytes of a buffer or, if `bytes` is NULL, of a file. */
struct span {
  void *bytes;
  uint32_t file, length;
  int64_t position;
};

static bool get_span(napi_env env, napi_value spans, uint32_t index, struct span *span) {
  napi_value source, position, length;
  size_t size = 0;
  span->bytes = NULL;
  const bool is_sound = napi_get_element(env, spans, 3 * index, &source) == 0 &&
                        napi_get_element(env, spans, 3 * index + 1, &position) == 0 &&
                        napi_get_element(env, spans, 3 * index + 2, &length) == 0 &&
                        napi_get_value_int64(env, position, &span->position) == 0 && span->position >= 0 &&
                        napi_get_value_uint32(env, length, &span->length) == 0 && span->length > 0;
  if (!is_sound) return false;
  if (napi_get_value_uint32(env, source, &span->file) == 0) return true;
  return napi_get_buffer_info(env, source, &span->bytes, &size) == 0 &&
         (uint64_t)span->position + span->length <= size;
}

static size_t send_file(struct sender *own, int socket, struct span span) {
  size_t done = 0;
  while (done < span.length) {
    off_t position = span.position + (off_t)done;
    const size_t step = span.length - done < cached_bytes_max ? span.length - done : cached_bytes_max;
    const size_t cached = cached_bytes(&own->windows, (int)span.file, position, step);
    const ssize_t sent = cached == 0 ? 0 : sendfile(socket, (int)span.file, &position, cached);
    if (sent > 0) done += (size_t)sent;
    if (sent < (ssize_t)step) break;
  }
  return done;
}

static size_t send_bytes(int socket, struct span span, bool has_more) {
  const int flags = MSG_DONTWAIT | MSG_NOSIGNAL | (has_more ? MSG_MORE : 0);
  const ssize_t sent = send(socket, (uint8_t *)span.bytes + span.position, span.length, flags);
  return sent < 0 ? 0 : (size_t)sent;
}

napi_value call_send_spans(napi_env env, napi_callback_info info) {
  enum { spans_max = 64 };
  struct span spans[spans_max];
  size_t count = 3, total = 0;
  napi_value given[3], result = NULL;
  uint32_t socket = 0, elements = 0;
  bool has_more = false;
  void *own = NULL;
  napi_get_cb_info(env, info, &count, given, NULL, &own);
  bool is_sound = napi_get_value_uint32(env, given[0], &socket) == 0 &&
                  napi_get_array_length(env, given[1], &elements) == 0 && elements <= 3 * spans_max &&
                  napi_get_value_bool(env, given[2], &has_more) == 0;
  // All are read first: each sendfile pushes V8 out of the processor's caches.
  const uint32_t span_count = elements / 3;
  for (uint32_t at = 0; is_sound && at < span_count; at++) is_sound = get_span(env, given[1], at, &spans[at]);
  for (uint32_t at = 0; is_sound && at < span_count; at++) {
    const struct span span = spans[at];
    const size_t sent = span.bytes == NULL ? send_file(own, (int)socket, span)
                                           : send_bytes((int)socket, span, has_more || at + 1 < span_count);
    total += sent;
    if (sent < span.length) break;
  }
  napi_create_double(env, (double)total, &result);
  return result;
}

struct windows *windows_of(void *sender) {
  return &((struct sender *)sender)->windows;
}

napi_value call_forget_file(napi_env env, napi_callback_info info) {
  size_t count = 1;
  napi_value given;
  void *own = NULL;
  uint32_t file = 0;
  napi_get_cb_info(env, info, &count, &given, NULL, &own);
  if (napi_get_value_uint32(env, given, &file) == 0) forget_file(windows_of(own), (int)file);
  return NULL;
}

static struct sender *sender_of(void *poll) {
  return (struct sender *)((char *)poll - offsetof(struct sender, poll));
}

static void drop_callback(struct sender *own, size_t socket) {
  if (own->callbacks[socket] != NULL) napi_delete_reference(own->env, own->callbacks[socket]);
  own->callbacks[socket] = NULL;
}

static void call_back(struct sender *own, size_t socket) {
  const napi_env env = own->env;
  napi_handle_scope scope;
  napi_value callback = NULL, error = NULL;
  // A socket is watched before it has its place in the table, which may have failed to grow.
  if (socket >= own->callback_count) return;
  if (own->callbacks[socket] == NULL || napi_open_handle_scope(env, &scope) != 0) return;
  napi_get_reference_value(env, own->callbacks[socket], &callback);
  drop_callback(own, socket);
  // This also runs promise reactions and ticks. What they throw must end the process as usual.
  bool has_thrown = false;
  if (callback != NULL && napi_make_callback(env, NULL, callback, callback, 0, NULL, NULL) != 0)
    napi_is_exception_pending(env, &has_thrown);
  if (has_thrown && napi_get_and_clear_last_exception(env, &error) == 0) napi_fatal_exception(env, error);
  napi_close_handle_scope(env, scope);
}

static void on_ready(void *poll, int status, int events) {
  (void)status, (void)events;
  // Further sockets have their turn in the next iteration of the event loop.
  enum { ready_max = 16 };
  struct sender *own = sender_of(poll);
  struct epoll_event ready[ready_max];
  const int count = epoll_wait(own->set, ready, ready_max, 0);
  for (int at = 0; at < count; at++) call_back(own, (size_t)ready[at].data.fd);
}

static bool start_watching(struct sender *own) {
  if (own->set >= 0) return true;
  void *loop = NULL;
  const int set = epoll_create1(EPOLL_CLOEXEC);
  if (set < 0) return false;
  if (napi_get_uv_event_loop(own->env, &loop) != 0 || uv_poll_init(loop, own->poll, set) != 0) {
    close(set);
    return false;
  }
  own->set = set;
  // Fails only for a descriptor that another handle watches.
  uv_poll_start(own->poll, uv_readable, on_ready);
  uv_unref(own->poll);
  return true;
}

static bool keep(struct sender *own, size_t socket, napi_value callback) {
  if (socket >= own->callback_count) {
    const size_t count = 2 * socket + 1;
    napi_ref *grown = realloc(own->callbacks, count * sizeof *grown);
    if (grown == NULL) return false;
    own->callbacks = grown;
    while (own->callback_count < count) grown[own->callback_count++] = NULL;
  }
  drop_callback(own, socket);
  return napi_create_reference(own->env, callback, 0, &own->callbacks[socket]) == 0;
}

static bool watch(struct sender *own, int socket) {
  struct epoll_event wanted = {.events = EPOLLOUT | EPOLLONESHOT, .data.fd = socket};
  return epoll_ctl(own->set, EPOLL_CTL_MOD, socket, &wanted) == 0 ||
         epoll_ctl(own->set, EPOLL_CTL_ADD, socket, &wanted) == 0;
}

napi_value call_when_writable(napi_env env, napi_callback_info info) {
  size_t count = 2;
  napi_value given[2], result = NULL;
  void *own = NULL;
  uint32_t socket = 0;
  napi_get_cb_info(env, info, &count, given, NULL, &own);
  // `watch` refuses what is no open descriptor, and so bounds the table of `keep`.
  const bool is_waiting = napi_get_value_uint32(env, given[0], &socket) == 0 && start_watching(own) &&
                          watch(own, (int)socket) && keep(own, socket, given[1]);
  napi_get_boolean(env, is_waiting, &result);
  return result;
}

static void free_sender(void *poll) {
  struct sender *own = sender_of(poll);
  if (own->set >= 0) close(own->set);
  napi_remove_async_cleanup_hook(own->hook);
  free(own->callbacks);
  free(own);
}

static void on_thread_end(napi_async_cleanup_hook_handle hook, void *data) {
  (void)hook;
  struct sender *own = data;
  for (size_t socket = 0; socket < own->callback_count; socket++) drop_callback(own, socket);
  forget_files(&own->windows);
  if (own->set >= 0) uv_close(own->poll, free_sender);
  else free_sender(own->poll);
}

void *new_sender(napi_env env) {
  struct sender *own = calloc(1, sizeof *own + uv_handle_size(uv_poll_type));
  if (own == NULL) return NULL;
  own->env = env;
  own->set = -1;
  if (napi_add_async_cleanup_hook(env, on_thread_end, own, &own->hook) == 0) return own;
  free(own);
  return NULL;
}
