#pragma once
#include <stddef.h>
#include <stdint.h>

/** Per-thread decompression state; must start zeroed. */
struct unpacker {
  uint8_t *room;
  size_t room_bytes;
  void *zstd;
};

struct unpacked {
  enum { packed_unusually, packed_too_much, is_unpacked } outcome;
  const uint8_t *bytes;
  size_t size;
};

/**
 * Returns the decompressed bytes, at most `size_max`, valid until the next call. Handles only the
 * usual forms, and refuses much that a complete decoder accepts. `codec` is Kafka's id.
 */
struct unpacked unpack(struct unpacker *own, int codec, const uint8_t *at, size_t size, size_t size_max);

/** Frees the memory of a large result after it has been checked: few batches are so large. */
void after_unpacking(struct unpacker *own, struct unpacked last);

void free_unpacker(struct unpacker *own);
