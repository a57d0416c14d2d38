// See page-cache.h.

#define _GNU_SOURCE
#include "page-cache.h"
#include <fcntl.h>
#include <stdbool.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { window_bytes = 32 * cached_bytes_max, page_bytes_min = 4096 };
/** Distances of the pages that are checked after a read. A device's read-ahead is 128 KiB by default. */
enum { ahead_bytes_min = 128 * 1024, ahead_bytes_max = 8 * 1024 * 1024, ahead_factor = 8 };

static struct window *window_of(struct windows *windows, int file) {
  return &windows->each[(unsigned)file % window_count];
}

static void unmap(struct window *window) {
  if (window->start != NULL) munmap(window->start, window_bytes);
  window->start = NULL;
}

/** The address of `size` bytes from `position`, the start of a page; NULL on failure. */
static char *mapped(struct windows *windows, int file, int64_t position, size_t size) {
  struct window *window = window_of(windows, file);
  const bool is_inside = window->start != NULL && window->file == file && position >= window->position &&
                         position - window->position <= window_bytes - (int64_t)size;
  if (!is_inside) {
    unmap(window);
    char *start = mmap(NULL, window_bytes, PROT_NONE, MAP_SHARED, file, position);
    if (start == MAP_FAILED) return NULL;
    *window = (struct window){.start = start, .file = file, .position = position};
  }
  return window->start + (position - window->position);
}

// Unlike cachestat, mincore leaves out pages that are still being read.
size_t cached_bytes(struct windows *windows, int file, int64_t position, size_t length) {
  unsigned char pages[cached_bytes_max / page_bytes_min + 1];
  const size_t page = (size_t)sysconf(_SC_PAGESIZE), before = (size_t)position % page;
  const size_t size = before + length;
  char *start = mapped(windows, file, position - (int64_t)before, size);
  if (start == NULL || mincore(start, size, pages) != 0) return 0;
  size_t count = 0;
  while (count * page < size && pages[count] & 1) count++;
  if (count == 0) return 0;
  return count * page < size ? count * page - before : length;
}

/** -1 on failure. Unlike fstat, this never asks the server of a network file system. */
static int64_t size_of(int file) {
#ifdef STATX_SIZE
  struct statx status;
  if (statx(file, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_SIZE, &status) == 0)
    return (int64_t)status.stx_size;
#endif
  return -1;
}

/** Whether the sampled pages after `end` are cached, as far as the file goes. */
static bool is_cached_ahead(struct windows *windows, int file, int64_t end) {
  const int64_t size = size_of(file);
  if (size < 0) return false;
  if (size <= end) return true;
  for (int64_t ahead = ahead_bytes_min; ahead <= ahead_bytes_max; ahead *= ahead_factor) {
    if (end + ahead >= size) return cached_bytes(windows, file, size - 1, 1) > 0;
    if (cached_bytes(windows, file, end + ahead, 1) == 0) return false;
  }
  return true;
}

size_t readable_bytes(struct windows *windows, int file, int64_t position, size_t length) {
  if (length > cached_bytes_max) length = cached_bytes_max;
  if (cached_bytes(windows, file, position, length) < length) return 0;
  // A page starts read-ahead only once. A fetch begins with the header that ended the previous one.
  struct window *window = window_of(windows, file);
  const int64_t end = position + (int64_t)length;
  if (position >= window->read_from && end <= window->read_to) return length;
  if (!is_cached_ahead(windows, file, end)) return 0;
  window->read_from = position;
  window->read_to = end;
  return length;
}

void forget_file(struct windows *windows, int file) {
  struct window *window = window_of(windows, file);
  if (window->file == file) unmap(window);
}

void forget_files(struct windows *windows) {
  for (int at = 0; at < window_count; at++) unmap(&windows->each[at]);
}
