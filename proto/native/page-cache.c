// See page-cache.h.

#include "page-cache.h"
#include <stdbool.h>
#include <sys/mman.h>
#include <unistd.h>

enum { window_bytes = 16 * cached_bytes_max, page_bytes_min = 4096 };

static void unmap(struct window *window) {
  if (window->start != NULL) munmap(window->start, window_bytes);
  window->start = NULL;
}

/** The address of `size` bytes from `position`, the start of a page; NULL on failure. */
static char *mapped(struct windows *windows, int file, int64_t position, size_t size) {
  struct window *window = &windows->each[(unsigned)file % window_count];
  const bool is_inside = window->start != NULL && window->file == file && position >= window->position &&
                         position - window->position <= window_bytes - (int64_t)size;
  if (!is_inside) {
    unmap(window);
    char *start = mmap(NULL, window_bytes, PROT_NONE, MAP_SHARED, file, position);
    if (start == MAP_FAILED) return NULL;
    *window = (struct window){start, file, position};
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

void forget_file(struct windows *windows, int file) {
  struct window *window = &windows->each[(unsigned)file % window_count];
  if (window->file == file) unmap(window);
}

void forget_files(struct windows *windows) {
  for (int at = 0; at < window_count; at++) unmap(&windows->each[at]);
}
