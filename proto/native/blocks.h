#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Spare bytes required after an output buffer, because copies may overrun its end. */
enum { copied_over_bytes = 32 };

/** The output buffer of a block. */
struct output {
  /** The earliest byte that a match may refer to. */
  const uint8_t *start;
  uint8_t *at;
  const uint8_t *end;
  /** Whether decompression stopped because the block did not fit. */
  bool is_full;
};

/**
 * Each decompresses one raw block; false if it is damaged or does not fit. `room` is the buffer
 * size that readers have for a block, which determines how an LZ4 block may end.
 */
bool unpack_lz4_block(struct output *out, const uint8_t *at, const uint8_t *end, size_t room);
bool unpack_snappy_block(struct output *out, const uint8_t *at, const uint8_t *end);
