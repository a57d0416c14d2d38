// The Node-API functions for proto/record/native.ts: CRC-32C (if the processor has an instruction
// for it), validating a batch's records, measuring the thread's CPU time, page cache access,
// sending to sockets, making folders, and encrypting in place.

#define _GNU_SOURCE
#include "aes-gcm.h"
#include "crc32c.h"
#include "new-folder.h"
#include "node-api.h"
#include "page-cache.h"
#include "records.h"
#include "socket.h"
#include "unpack.h"
#include <fcntl.h>
#include <malloc.h>
#include <math.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

// crc32c(buffer, start, end, before)
static napi_value call_crc32c(napi_env env, napi_callback_info info) {
  size_t count = 4, size = 0;
  napi_value given[4], result = NULL;
  void *bytes = NULL;
  uint32_t start = 0, end = 0, before = 0;
  napi_get_cb_info(env, info, &count, given, NULL, NULL);
  const bool is_sound = napi_get_buffer_info(env, given[0], &bytes, &size) == 0 &&
                        napi_get_value_uint32(env, given[1], &start) == 0 &&
                        napi_get_value_uint32(env, given[2], &end) == 0 &&
                        napi_get_value_uint32(env, given[3], &before) == 0;
  if (!is_sound) {
    napi_throw_type_error(env, NULL, "crc32c takes a buffer and three numbers");
    return NULL;
  }
  // Clamp the range as subarray does.
  if (end > size) end = (uint32_t)size;
  if (start > end) start = end;
  napi_create_uint32(env, crc32c(before, (const uint8_t *)bytes + start, end - start), &result);
  return result;
}

// See batch.ts.
enum { batch_header_bytes = 61, attributes_at = 21, record_count_at = 57, codec_mask = 7 };

/** Returns the largest timestamp; see `CheckRecords` in native.ts for the other results. */
static double check_batch(struct unpacker *own, const uint8_t *batch, size_t size, size_t unpacked_max,
                          struct record_rules rules) {
  if (size < batch_header_bytes) return NAN;
  const uint8_t *count = batch + record_count_at;
  rules.count = (int32_t)((uint32_t)count[0] << 24 | count[1] << 16 | count[2] << 8 | count[3]);
  const int codec = batch[attributes_at + 1] & codec_mask;
  const struct unpacked inside =
      unpack(own, codec, batch + batch_header_bytes, size - batch_header_bytes, unpacked_max);
  double result = inside.outcome == packed_too_much ? INFINITY : NAN;
  int64_t latest;
  if (inside.outcome == is_unpacked &&
      check_records(inside.bytes, inside.bytes + inside.size, rules, &latest))
    result = (double)latest;
  after_unpacking(own, inside);
  return result;
}

// checkRecords(batch, unpackedBytesMax, timeMin, timeMax, keysRequired)
static napi_value call_check_records(napi_env env, napi_callback_info info) {
  size_t count = 5, size = 0;
  napi_value given[5], result = NULL;
  void *batch = NULL, *own = NULL;
  double unpacked_max = 0;
  struct record_rules rules = {0};
  napi_get_cb_info(env, info, &count, given, NULL, &own);
  const bool is_sound = napi_get_buffer_info(env, given[0], &batch, &size) == 0 &&
                        napi_get_value_double(env, given[1], &unpacked_max) == 0 && unpacked_max >= 0 &&
                        napi_get_value_double(env, given[2], &rules.time_min) == 0 &&
                        napi_get_value_double(env, given[3], &rules.time_max) == 0 &&
                        napi_get_value_bool(env, given[4], &rules.keys_required) == 0;
  if (!is_sound) {
    napi_throw_type_error(env, NULL, "checkRecords takes a buffer, three numbers and a boolean");
    return NULL;
  }
  napi_create_double(env, check_batch(own, batch, size, (size_t)unpacked_max, rules), &result);
  return result;
}

// yieldThread(): see native.ts.
static napi_value call_yield_thread(napi_env env, napi_callback_info info) {
  (void)env, (void)info;
  sched_yield();
  return NULL;
}

// heldMs(): see native.ts.
static napi_value call_held_ms(napi_env env, napi_callback_info info) {
  (void)info;
  enum { ms_per_wait = 1000000 };
  struct rusage used = {0};
  struct timespec time = {0};
  napi_value result = NULL;
  getrusage(RUSAGE_THREAD, &used);
  // The CPU times of getrusage may be as old as the last kernel tick.
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  const double worked = (double)time.tv_sec * 1e3 + (double)time.tv_nsec / 1e6;
  napi_create_double(env, worked + (double)used.ru_nvcsw * ms_per_wait, &result);
  return result;
}

#ifdef RWF_NOWAIT
// omitAccessTime(descriptor): see native.ts.
static napi_value call_omit_access_time(napi_env env, napi_callback_info info) {
  size_t count = 1;
  napi_value given, result = NULL;
  uint32_t descriptor = 0;
  napi_get_cb_info(env, info, &count, &given, NULL, NULL);
  const int flags = napi_get_value_uint32(env, given, &descriptor) == 0 ? fcntl((int)descriptor, F_GETFL) : -1;
  napi_get_boolean(env, flags >= 0 && fcntl((int)descriptor, F_SETFL, flags | O_NOATIME) == 0, &result);
  return result;
}

// readCached(descriptor, buffer, start, length, position, isRecent): see native.ts.
static napi_value call_read_cached(napi_env env, napi_callback_info info) {
  size_t count = 6, size = 0;
  napi_value given[6], result = NULL;
  void *bytes = NULL, *windows = NULL;
  uint32_t descriptor = 0, start = 0, length = 0;
  int64_t position = 0;
  bool is_recent = false;
  napi_get_cb_info(env, info, &count, given, NULL, &windows);
  const bool is_sound = napi_get_value_uint32(env, given[0], &descriptor) == 0 &&
                        napi_get_buffer_info(env, given[1], &bytes, &size) == 0 &&
                        napi_get_value_uint32(env, given[2], &start) == 0 &&
                        napi_get_value_uint32(env, given[3], &length) == 0 &&
                        napi_get_value_int64(env, given[4], &position) == 0 &&
                        napi_get_value_bool(env, given[5], &is_recent) == 0 &&
                        (uint64_t)start + length <= size && position >= 0;
  ssize_t read = 0;
  size_t readable = 0;
  if (is_sound) readable = is_recent ? length : readable_bytes(windows, (int)descriptor, position, length);
  if (readable > 0) {
    const struct iovec into = {(uint8_t *)bytes + start, readable};
    read = preadv2((int)descriptor, &into, 1, position, RWF_NOWAIT);
  }
  napi_create_uint32(env, read < 0 ? 0 : (uint32_t)read, &result);
  return result;
}
#endif

#ifdef __GLIBC__
// trimMemory(): see native.ts.
static napi_value call_trim_memory(napi_env env, napi_callback_info info) {
  (void)env, (void)info;
  malloc_trim(0);
  return NULL;
}
#endif

static void end_thread(napi_env env, void *own, void *hint) {
  (void)env, (void)hint;
  free_unpacker(own);
  free(own);
}

static void add_function(napi_env env, napi_value exports, const char *name, napi_callback call, void *data) {
  napi_value function;
  if (napi_create_function(env, name, (size_t)-1, call, data, &function) == 0)
    napi_set_named_property(env, exports, name, function);
}

// Runs once per process, before any thread can call the module.
__attribute__((constructor)) static void prepare(void) {
  prepare_crc32c();
}

__attribute__((visibility("default"))) int32_t node_api_module_get_api_version_v1(void) {
  return 8;
}

// Called in each thread that loads the module.
__attribute__((visibility("default"))) napi_value napi_register_module_v1(napi_env env, napi_value exports) {
  if (has_crc32c()) add_function(env, exports, "crc32c", call_crc32c, NULL);
  add_function(env, exports, "yieldThread", call_yield_thread, NULL);
  add_function(env, exports, "heldMs", call_held_ms, NULL);
  add_function(env, exports, "makeFolder", call_make_folder, NULL);
  add_function(env, exports, "acceptWaiting", call_accept_waiting, NULL);
  void *sender = new_sender(env);
  if (sender != NULL) {
    add_function(env, exports, "sendSpans", call_send_spans, sender);
    add_function(env, exports, "forgetFile", call_forget_file, sender);
    add_function(env, exports, "whenWritable", call_when_writable, sender);
  }
  void *cipher = new_cipher(env);
  if (cipher != NULL) add_function(env, exports, "aesGcm", call_aes_gcm, cipher);
#ifdef RWF_NOWAIT
  add_function(env, exports, "omitAccessTime", call_omit_access_time, NULL);
  if (sender != NULL) add_function(env, exports, "readCached", call_read_cached, windows_of(sender));
#endif
#ifdef __GLIBC__
  add_function(env, exports, "trimMemory", call_trim_memory, NULL);
#endif
  struct unpacker *own = calloc(1, sizeof *own);
  if (own != NULL && napi_set_instance_data(env, own, end_thread, NULL) == 0)
    add_function(env, exports, "checkRecords", call_check_records, own);
  return exports;
}
