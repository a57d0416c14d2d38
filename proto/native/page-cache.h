// Finds out which bytes of a file the page cache has, without waiting for the disk.

#pragma once
#include <stddef.h>
#include <stdint.h>

enum { cached_bytes_max = 1024 * 1024, window_count = 256 };

/**
 * mincore needs a mapping of the file. Making one for each call took 6 % of the processor time of a
 * node under `npm run bench -- --rows consume-1k`, so some are kept, by descriptor. Their pages are
 * never touched: they take addresses, but no memory. Starts as all zeros.
 */
struct windows {
  struct window {
    char *start;
    int file;
    int64_t position;
    /** The bytes that `readable_bytes` last allowed. */
    int64_t read_from, read_to;
  } each[window_count];
};

/** How many bytes from `position` on are cached, up to `length` (at most `cached_bytes_max`). */
size_t cached_bytes(struct windows *windows, int file, int64_t position, size_t length);

/**
 * `length` (at most `cached_bytes_max`), or 0 if reading would probably start the kernel's read-ahead.
 * That runs in the calling thread even with RWF_NOWAIT, and may wait for the file system or a busy
 * device. It starts at a missing page, and at a cached one shortly before missing ones. Only some of
 * the following pages are checked, so a gap may be overlooked.
 */
size_t readable_bytes(struct windows *windows, int file, int64_t position, size_t length);

/** Must be called before a descriptor is closed: a mapping keeps its file open. */
void forget_file(struct windows *windows, int file);

void forget_files(struct windows *windows);
