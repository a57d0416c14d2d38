// Decompresses raw blocks of LZ4 and Snappy: literals, and copies of earlier output. Input is
// hostile: every size is checked against the remaining input and output before a byte is copied.
// See lz4_Block_format.md of lz4/lz4 and format_description.txt of google/snappy.

#include "blocks.h"
#include <string.h>

enum { step = 16 };

/** Copies `size` bytes of the input, which ends at `end`. */
static bool copy_literals(struct output *out, const uint8_t **at, const uint8_t *end, size_t size) {
  if (size > (size_t)(end - *at)) return false;
  if (size > (size_t)(out->end - out->at)) {
    out->is_full = true;
    return false;
  }
  // Most literals are short, and a fixed-size copy is faster.
  if (size <= step && end - *at >= step) memcpy(out->at, *at, step);
  else memcpy(out->at, *at, size);
  out->at += size;
  *at += size;
  return true;
}

/** Copies `size` bytes from `distance` back; source and destination may overlap. */
static bool copy_match(struct output *out, size_t distance, size_t size) {
  if (distance == 0 || distance > (size_t)(out->at - out->start)) return false;
  if (size > (size_t)(out->end - out->at)) {
    out->is_full = true;
    return false;
  }
  uint8_t *at = out->at, *end = at + size;
  if (distance < step) {
    for (int i = 0; i < step; i++) at[i] = *(at + i - distance);
    at += step;
    // The output repeats every `distance` bytes, so any multiple of it gives the same bytes.
    distance *= (step - 1) / distance + 1;
  }
  for (; at < end; at += step) memcpy(at, at - distance, step);
  out->at = end;
  return true;
}

/** Reads the extension of a size of 15: adds up bytes, through the first that is not 255. */
static bool add_lz4_size(const uint8_t **at, const uint8_t *end, size_t *size) {
  uint8_t more;
  do {
    if (*at == end) return false;
    more = *(*at)++;
    *size += more;
  } while (more == 255);
  return true;
}

bool unpack_lz4_block(struct output *out, const uint8_t *at, const uint8_t *end, size_t room) {
  const uint8_t *const block = out->at;
  while (at < end) {
    const uint8_t token = *at++;
    size_t literals = token >> 4, match = token & 15;
    if (literals == 15 && !add_lz4_size(&at, end, &literals)) return false;
    if (!copy_literals(out, &at, end, literals)) return false;
    if (at == end) return true;
    // Readers copy several bytes at once, and refuse a match that is too near to either end.
    if (end - at < 8 || (size_t)(out->at - block) + 12 > room) return false;
    const size_t distance = at[0] | at[1] << 8;
    at += 2;
    if (match == 15 && !add_lz4_size(&at, end, &match)) return false;
    if (!copy_match(out, distance, match + 4)) return false;
    if ((size_t)(out->at - block) + 5 > room) return false;
  }
  // A block ends with literals.
  return false;
}

/** Reads a little-endian number of up to four bytes. */
static bool read_number(const uint8_t **at, const uint8_t *end, int count, size_t *number) {
  if (end - *at < count) return false;
  *number = 0;
  for (int i = 0; i < count; i++) *number |= (size_t)*(*at)++ << 8 * i;
  return true;
}

static bool unpack_snappy_elements(struct output *out, const uint8_t *at, const uint8_t *end) {
  while (at < end) {
    const uint8_t tag = *at++;
    size_t size = (tag >> 2) + 1, distance;
    switch (tag & 3) {
    case 0:
      if (size > 60) {
        if (!read_number(&at, end, (int)size - 60, &size)) return false;
        size++;
      }
      if (!copy_literals(out, &at, end, size)) return false;
      continue;
    case 1:
      size = (tag >> 2 & 7) + 4;
      if (!read_number(&at, end, 1, &distance)) return false;
      distance |= (size_t)(tag >> 5) << 8;
      break;
    default:
      if (!read_number(&at, end, (tag & 3) == 2 ? 2 : 4, &distance)) return false;
    }
    if (!copy_match(out, distance, size)) return false;
  }
  return true;
}

bool unpack_snappy_block(struct output *out, const uint8_t *at, const uint8_t *end) {
  // The block starts with its decompressed size, as a varint.
  size_t size = 0;
  // At best 3 bytes expand to 64, so a block that claims more is damaged, not too large.
  const size_t size_max = 22 * (size_t)(end - at);
  for (int shift = 0;; shift += 7) {
    if (at == end || shift > 28) return false;
    size |= (size_t)(*at & 127) << shift;
    if (*at++ < 128) break;
  }
  if (size > (size_t)(out->end - out->at)) {
    out->is_full = size <= size_max;
    return false;
  }
  struct output block = {out->at, out->at, out->at + size, false};
  if (!unpack_snappy_elements(&block, at, end) || block.at != block.end) return false;
  out->at = block.at;
  return true;
}
