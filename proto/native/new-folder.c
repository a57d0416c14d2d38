#define _GNU_SOURCE
#include "new-folder.h"
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

// Repeats a call that a signal interrupted, as libuv does.
#define UNINTERRUPTED(call)                          \
  __extension__({                                    \
    long result;                                     \
    while ((result = (call)) < 0 && errno == EINTR); \
    result;                                          \
  })

struct job {
  napi_async_work work;
  napi_deferred promise;
  char *path, *name, *temporary, *content;
  int error;
};

// Each step returns 0 or an errno.

static int write_and_sync(int file, const char *content) {
  while (*content != '\0') {
    const long count = UNINTERRUPTED(write(file, content, strlen(content)));
    if (count <= 0) return count < 0 ? errno : EIO;
    content += count;
  }
  return UNINTERRUPTED(fdatasync(file)) == 0 ? 0 : errno;
}

/** By the folder's descriptor: if the process is suspended, its path may become another's. */
static int fill_folder(int folder, const struct job *job) {
  const int flags = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC;
  const int file = (int)UNINTERRUPTED(openat(folder, job->temporary, flags, 0644));
  if (file < 0) return errno;
  const int error = write_and_sync(file, job->content);
  close(file);
  if (error != 0) return error;
  if (UNINTERRUPTED(renameat(folder, job->temporary, folder, job->name)) != 0) return errno;
  return UNINTERRUPTED(fsync(folder)) == 0 ? 0 : errno;
}

static int make_folder(const struct job *job) {
  if (UNINTERRUPTED(mkdir(job->path, 0777)) != 0) return errno;
  const int folder = (int)UNINTERRUPTED(open(job->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder < 0) return errno;
  const int error = fill_folder(folder, job);
  close(folder);
  return error;
}

// Runs in Node's thread pool.
static void execute(napi_env env, void *data) {
  (void)env;
  struct job *job = data;
  job->error = make_folder(job);
}

static void complete(napi_env env, int status, void *data) {
  (void)status;
  struct job *job = data;
  napi_value error = NULL;
  napi_create_uint32(env, (uint32_t)job->error, &error);
  napi_resolve_deferred(env, job->promise, error);
  if (job->work != NULL) napi_delete_async_work(env, job->work);
  free(job->path);
  free(job->name);
  free(job->temporary);
  free(job->content);
  free(job);
}

/** Copies a buffer as a string. False if it is empty or has a zero byte. */
static bool get_text(napi_env env, napi_value buffer, char **text) {
  void *start = NULL;
  size_t size = 0;
  if (napi_get_buffer_info(env, buffer, &start, &size) != 0 || size == 0) return false;
  *text = strndup(start, size);
  return *text != NULL && strlen(*text) == size;
}

napi_value call_make_folder(napi_env env, napi_callback_info info) {
  size_t count = 4;
  napi_value given[4], name = NULL, promise = NULL;
  napi_get_cb_info(env, info, &count, given, NULL, NULL);
  struct job *job = calloc(1, sizeof *job);
  if (job == NULL || napi_create_promise(env, &job->promise, &promise) != 0) {
    free(job);
    return NULL;
  }
  // The result if the task never runs.
  job->error = EINVAL;
  const bool is_queued = get_text(env, given[0], &job->path) && get_text(env, given[1], &job->name) &&
                         get_text(env, given[2], &job->temporary) && get_text(env, given[3], &job->content) &&
                         napi_create_string_utf8(env, "makeFolder", (size_t)-1, &name) == 0 &&
                         napi_create_async_work(env, NULL, name, execute, complete, job, &job->work) == 0 &&
                         napi_queue_async_work(env, job->work) == 0;
  if (!is_queued) complete(env, 0, job);
  return promise;
}
