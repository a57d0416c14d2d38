#define _GNU_SOURCE
#include "folder.h"
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { small_bytes = 4096, head_bytes = 128, tail_bytes = 16384 };

/** A growable byte buffer. */
struct bytes {
  char *start;
  size_t size, room;
  bool is_out_of_memory;
};

struct job {
  napi_async_work work;
  napi_deferred promise;
  struct bytes paths, suffixes, large, result;
};

static void append(struct bytes *to, const void *more, size_t size) {
  if (size == 0) return;
  if (to->size + size > to->room) {
    char *larger = realloc(to->start, 2 * (to->size + size));
    if (larger == NULL) {
      to->is_out_of_memory = true;
      return;
    }
    to->start = larger;
    to->room = 2 * (to->size + size);
  }
  memcpy(to->start + to->size, more, size);
  to->size += size;
}

static void append_int(struct bytes *to, int32_t value) {
  const uint32_t bits = (uint32_t)value;
  const uint8_t big_endian[] = {bits >> 24, bits >> 16, bits >> 8, bits};
  append(to, big_endian, sizeof big_endian);
}

/** Appends a length-prefixed field. A negative size means no value. */
static void append_field(struct bytes *to, const void *value, int32_t size) {
  append_int(to, size);
  if (size > 0) append(to, value, (size_t)size);
}

/** The zero-terminated string after `text`, or the first if `text` is NULL; NULL at the end. */
static const char *next_text(const struct bytes *texts, const char *text) {
  const size_t at = text == NULL ? 0 : (size_t)(text - texts->start) + strlen(text) + 1;
  return at < texts->size ? texts->start + at : NULL;
}

static int open_in(int folder, const char *name, int flags) {
  // O_NOATIME saves a write to the journal, and is refused for files of other users.
  const int descriptor = openat(folder, name, flags | O_CLOEXEC | O_NOATIME);
  return descriptor < 0 && errno == EPERM ? openat(folder, name, flags | O_CLOEXEC) : descriptor;
}

/** Reads a file into `content`. Returns its size, or -1 on any error or if it fills the buffer. */
static int32_t read_small_file(int folder, const char *name, char content[small_bytes]) {
  const int descriptor = open_in(folder, name, O_RDONLY);
  if (descriptor < 0) return -1;
  size_t size = 0;
  ssize_t count = -1;
  while (size < small_bytes && (count = read(descriptor, content + size, small_bytes - size)) > 0)
    size += (size_t)count;
  close(descriptor);
  return count == 0 ? (int32_t)size : -1;
}

/** Appends a field with `size` bytes from `position`; without a value unless all were read. */
static void append_part(struct bytes *to, int descriptor, off_t position, off_t size) {
  char part[tail_bytes];
  const bool is_read = size == 0 || (size > 0 && pread(descriptor, part, (size_t)size, position) == size);
  append_field(to, part, is_read ? (int32_t)size : -1);
}

/** A file of which only the ends are read. The size is -1 if it could not be opened. */
struct ends {
  int descriptor;
  off_t size, tail;
};

/** Also asks the kernel to read the ends into the page cache, and does not wait for that. */
static struct ends open_ends(int folder, const char *name) {
  // For updates, as the loader would open it, so that a file that cannot be written is left to it.
  const int descriptor = open_in(folder, name, O_RDWR);
  const off_t size = descriptor < 0 ? -1 : lseek(descriptor, 0, SEEK_END);
  const off_t tail = size > tail_bytes ? size - tail_bytes : 0;
  if (tail > 0) posix_fadvise(descriptor, 0, 1, POSIX_FADV_WILLNEED);
  if (size > 0) posix_fadvise(descriptor, tail, size - tail, POSIX_FADV_WILLNEED);
  return (struct ends){descriptor, size, tail};
}

/** Appends three fields (the size as decimal text, the first bytes, the last) and closes the file. */
static void append_ends(struct bytes *to, struct ends file) {
  char text[24];
  append_field(to, text, snprintf(text, sizeof text, "%lld", (long long)file.size));
  append_part(to, file.descriptor, 0, file.size < head_bytes ? file.size : head_bytes);
  append_part(to, file.descriptor, file.tail, file.size - file.tail);
  if (file.descriptor >= 0) close(file.descriptor);
}

/** Appends the folder's entry names as zero-terminated strings. False on any error. */
static bool list(DIR *folder, struct bytes *names) {
  for (;;) {
    errno = 0;
    const struct dirent *entry = readdir(folder);
    if (entry == NULL) return errno == 0 && !names->is_out_of_memory && names->size <= INT32_MAX;
    const char *name = entry->d_name;
    if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0) append(names, name, strlen(name) + 1);
  }
}

/** The last name with this suffix, in byte order; empty if there is none. */
static const char *last_with(const struct bytes *names, const char *suffix) {
  const size_t end = strlen(suffix);
  const char *last = "";
  for (const char *name = NULL; (name = next_text(names, name)) != NULL;) {
    const size_t length = strlen(name);
    if (length >= end && strcmp(name + length - end, suffix) == 0 && strcmp(name, last) > 0) last = name;
  }
  return last;
}

/** The index of a result of `last_with`; the number of names if that was empty. */
static int32_t index_of(const struct bytes *names, const char *wanted) {
  int32_t index = 0;
  for (const char *name = NULL; (name = next_text(names, name)) != NULL && name != wanted;) index++;
  return index;
}

static void read_files(struct job *job, int folder, const struct bytes *names) {
  const char *large = next_text(&job->large, NULL);
  const char *large_name = large == NULL ? "" : last_with(names, large);
  // First, so that the device reads its ends while the small files are read.
  const struct ends file = open_ends(folder, large_name);
  for (const char *suffix = NULL; (suffix = next_text(&job->suffixes, suffix)) != NULL;) {
    char content[small_bytes];
    const char *name = last_with(names, suffix);
    append_int(&job->result, index_of(names, name));
    append_field(&job->result, content, name[0] == '\0' ? -1 : read_small_file(folder, name, content));
  }
  append_int(&job->result, index_of(names, large_name));
  append_ends(&job->result, file);
}

static void read_folder(struct job *job, const char *path) {
  const int descriptor = open_in(AT_FDCWD, path, O_RDONLY | O_DIRECTORY);
  DIR *folder = descriptor < 0 ? NULL : fdopendir(descriptor);
  struct bytes names = {0};
  const bool is_listed = folder != NULL && list(folder, &names);
  append_field(&job->result, names.start, is_listed ? (int32_t)names.size : -1);
  if (is_listed) read_files(job, descriptor, &names);
  free(names.start);
  if (folder != NULL) closedir(folder);
  else if (descriptor >= 0) close(descriptor);
}

// Runs in Node's thread pool.
static void execute(napi_env env, void *data) {
  (void)env;
  struct job *job = data;
  for (const char *path = NULL; (path = next_text(&job->paths, path)) != NULL;) read_folder(job, path);
}

static void complete(napi_env env, int status, void *data) {
  (void)status;
  struct job *job = data;
  const struct bytes *read = &job->result;
  napi_value result = NULL;
  const bool is_made = read->size > 0 && !read->is_out_of_memory &&
                       napi_create_buffer_copy(env, read->size, read->start, NULL, &result) == 0;
  if (!is_made) napi_get_null(env, &result);
  napi_resolve_deferred(env, job->promise, result);
  if (job->work != NULL) napi_delete_async_work(env, job->work);
  free(job->paths.start);
  free(job->suffixes.start);
  free(job->large.start);
  free(job->result.start);
  free(job);
}

/** Copies a buffer of zero-terminated strings. */
static bool get_texts(napi_env env, napi_value buffer, struct bytes *texts) {
  void *start = NULL;
  size_t size = 0;
  if (napi_get_buffer_info(env, buffer, &start, &size) != 0) return false;
  append(texts, start, size);
  return !texts->is_out_of_memory && (size == 0 || texts->start[size - 1] == '\0');
}

napi_value call_list_folders(napi_env env, napi_callback_info info) {
  size_t count = 3;
  napi_value given[3], name = NULL, promise = NULL;
  napi_get_cb_info(env, info, &count, given, NULL, NULL);
  struct job *job = calloc(1, sizeof *job);
  if (job == NULL || napi_create_promise(env, &job->promise, &promise) != 0) {
    free(job);
    return NULL;
  }
  const bool is_queued = get_texts(env, given[0], &job->paths) && get_texts(env, given[1], &job->suffixes) &&
                         get_texts(env, given[2], &job->large) &&
                         napi_create_string_utf8(env, "listFolders", (size_t)-1, &name) == 0 &&
                         napi_create_async_work(env, NULL, name, execute, complete, job, &job->work) == 0 &&
                         napi_queue_async_work(env, job->work) == 0;
  if (!is_queued) complete(env, 0, job);
  return promise;
}
