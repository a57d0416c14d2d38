// Decompresses the records of a batch in the forms that clients write: one complete frame or
// stream. gzip, zstd and the checksums of LZ4 frames use the libraries that Node bundles and
// exports. Some builds of Node lack these functions; proto/record/compression then handles the
// batches that need them.

#include "unpack.h"
#include "blocks.h"
#include "node-api.h"
#include <limits.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

IN_NODE void *ZSTD_createDCtx(void);
IN_NODE size_t ZSTD_freeDCtx(void *);
IN_NODE size_t ZSTD_decompressDCtx(void *, void *, size_t, const void *, size_t);
IN_NODE size_t ZSTD_findFrameCompressedSize(const void *, size_t);
IN_NODE unsigned ZSTD_isError(size_t);
IN_NODE int ZSTD_getErrorCode(size_t);
IN_NODE unsigned ZSTD_XXH32(const void *, size_t, unsigned);
enum { zstd_no_room = 70 };

/** z_stream of zlib.h. */
struct inflating {
  const uint8_t *next_in;
  unsigned avail_in;
  unsigned long total_in;
  uint8_t *next_out;
  unsigned avail_out;
  unsigned long total_out;
  const char *msg;
  void *state, *zalloc, *zfree, *opaque;
  int data_type;
  unsigned long adler, reserved;
};
IN_NODE int inflateInit2_(struct inflating *, int, const char *, int);
IN_NODE int inflate(struct inflating *, int);
IN_NODE int inflateEnd(struct inflating *);
enum { gzip_only = 16, window_bits = 15, finish = 4, stream_end = 1, no_progress = -5 };

static uint32_t number_at(const uint8_t *at) {
  return at[0] | at[1] << 8 | at[2] << 16 | (uint32_t)at[3] << 24;
}

static bool unpack_gzip(struct output *out, const uint8_t *at, const uint8_t *end) {
  if (inflateInit2_ == NULL || inflate == NULL || inflateEnd == NULL) return false;
  if (end - at > INT_MAX || out->end - out->at > INT_MAX) return false;
  struct inflating stream = {.next_in = at, .avail_in = (unsigned)(end - at)};
  if (inflateInit2_(&stream, window_bits + gzip_only, "1", sizeof stream) != 0) return false;
  stream.next_out = out->at;
  stream.avail_out = (unsigned)(out->end - out->at);
  const int result = inflate(&stream, finish);
  inflateEnd(&stream);
  out->at = stream.next_out;
  out->is_full = result == no_progress && stream.avail_out == 0;
  return result == stream_end && stream.avail_in == 0;
}

/** Decompresses a snappy-java stream or a single raw block; see snappy.ts. */
static bool unpack_snappy(struct output *out, const uint8_t *at, const uint8_t *end) {
  static const uint8_t header[16] = {0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1};
  if (end - at < (ptrdiff_t)sizeof header || memcmp(at, header, sizeof header) != 0)
    return unpack_snappy_block(out, at, end);
  for (at += sizeof header; at < end;) {
    if (end - at < 4) return false;
    const uint32_t size = __builtin_bswap32(number_at(at));
    at += 4;
    if (size > (size_t)(end - at) || !unpack_snappy_block(out, at, at + size)) return false;
    at += size;
  }
  return true;
}

enum { has_content_checksum = 4, has_content_size = 8, has_block_checksums = 16 };

/** Decompresses an LZ4 frame; see lz4_Frame_format.md of lz4/lz4. */
static bool unpack_lz4(struct output *out, const uint8_t *at, const uint8_t *end) {
  if (ZSTD_XXH32 == NULL || end - at < 15 || number_at(at) != 0x184d2204) return false;
  const uint8_t flags = at[4], size_code = at[5] >> 4;
  // Require version 1, independent blocks, no dictionary and no reserved bits.
  if ((flags & 0xe3) != 0x60 || (at[5] & 0x0f) != 0 || size_code < 4 || size_code > 7) return false;
  const size_t block_max = (size_t)1 << (8 + 2 * size_code);
  const size_t header = flags & has_content_size ? 10 : 2;
  if ((ZSTD_XXH32(at + 4, header, 0) >> 8 & 255) != at[4 + header]) return false;
  const uint8_t *content_size = at + 6;
  const uint8_t *const content = out->at;
  for (at += 4 + header + 1;;) {
    if (end - at < 4) return false;
    const uint32_t word = number_at(at);
    at += 4;
    if (word == 0) break;
    const size_t size = word & 0x7fffffff, checksum = flags & has_block_checksums ? 4 : 0;
    if (size > block_max || size + checksum > (size_t)(end - at)) return false;
    if (checksum != 0 && ZSTD_XXH32(at, size, 0) != number_at(at + size)) return false;
    const uint8_t *const block = out->at;
    out->start = block;
    if (word >> 31) {
      if (size > (size_t)(out->end - out->at)) {
        out->is_full = true;
        return false;
      }
      memcpy(out->at, at, size);
      out->at += size;
    } else if (!unpack_lz4_block(out, at, at + size, block_max)) return false;
    if ((size_t)(out->at - block) > block_max) return false;
    at += size + checksum;
  }
  const size_t size = (size_t)(out->at - content);
  if (flags & has_content_size &&
      (number_at(content_size) != size || number_at(content_size + 4) != 0))
    return false;
  if (!(flags & has_content_checksum)) return true;
  return end - at >= 4 && ZSTD_XXH32(content, size, 0) == number_at(at);
}

/** The window size in the frame's header; 0 for an unusual frame. */
static size_t zstd_window(const uint8_t *at, size_t size) {
  if (size < 6 || number_at(at) != 0xfd2fb528) return 0;
  // Single segment: the window is the whole content.
  if (at[4] & 0x20) return SIZE_MAX;
  const int log = 10 + (at[5] >> 3);
  return log > 26 ? 0 : (size_t)1 << log;
}

static bool unpack_zstd(struct unpacker *own, struct output *out, const uint8_t *at, size_t size) {
  if (ZSTD_createDCtx == NULL || ZSTD_decompressDCtx == NULL || ZSTD_getErrorCode == NULL ||
      ZSTD_freeDCtx == NULL || ZSTD_findFrameCompressedSize == NULL || ZSTD_isError == NULL)
    return false;
  if (ZSTD_findFrameCompressedSize(at, size) != size) return false;
  const size_t window = zstd_window(at, size);
  if (window == 0) return false;
  if (own->zstd == NULL && (own->zstd = ZSTD_createDCtx()) == NULL) return false;
  const size_t room = (size_t)(out->end - out->at);
  const size_t result = ZSTD_decompressDCtx(own->zstd, out->at, room, at, size);
  if (ZSTD_isError(result)) {
    out->is_full = ZSTD_getErrorCode(result) == zstd_no_room;
    return false;
  }
  out->at += result;
  // Output larger than the window could have matches that other readers cannot resolve.
  return result <= window;
}

static bool make_room(struct unpacker *own, size_t size) {
  if (own->room != NULL && own->room_bytes >= size) return true;
  free(own->room);
  // Only pages that are touched use memory, not the whole allocation.
  own->room = malloc(size + copied_over_bytes);
  own->room_bytes = own->room == NULL ? 0 : size;
  return own->room != NULL;
}

struct unpacked unpack(struct unpacker *own, int codec, const uint8_t *at, size_t size, size_t size_max) {
  if (codec == 0) return (struct unpacked){is_unpacked, at, size};
  struct unpacked result = {packed_unusually, NULL, 0};
  if (!make_room(own, size_max)) return result;
  struct output out = {own->room, own->room, own->room + size_max, false};
  const bool is_sound = codec == 1   ? unpack_gzip(&out, at, at + size)
                        : codec == 2 ? unpack_snappy(&out, at, at + size)
                        : codec == 3 ? unpack_lz4(&out, at, at + size)
                        : codec == 4 ? unpack_zstd(own, &out, at, size)
                                     : false;
  if (is_sound) return (struct unpacked){is_unpacked, own->room, (size_t)(out.at - own->room)};
  if (out.is_full) result.outcome = packed_too_much;
  return result;
}

void after_unpacking(struct unpacker *own, struct unpacked last) {
  enum { kept_bytes = 4 << 20 };
  // After a failure, the amount of memory touched is unknown.
  const bool is_small = last.outcome == is_unpacked && last.size <= kept_bytes;
  if (is_small || own->room_bytes <= kept_bytes) return;
  free(own->room);
  own->room = NULL;
  own->room_bytes = 0;
}

void free_unpacker(struct unpacker *own) {
  free(own->room);
  if (own->zstd != NULL) ZSTD_freeDCtx(own->zstd);
}
