// Walks the records of a batch, like proto/record/record-cursor.ts, which describes the layout.
// Unusual values, such as a size of 2^27 or a time years away from the others, are refused here.

#include "records.h"

/** Maximum number of headers per record; see limits.ts. */
enum { headers_max = 100000 };

struct reader {
  const uint8_t *at;
  const uint8_t *end;
  bool is_sound;
};

/** Reads a zigzag varint. A caller that reads several may check `is_sound` once, after the last. */
static inline int64_t read_varint(struct reader *in, int bytes_max) {
  uint64_t raw = 0;
  for (int i = 0; i < bytes_max && in->at < in->end; i++) {
    const uint8_t byte = *in->at++;
    raw |= (uint64_t)(byte & 127) << 7 * i;
    if (byte < 128) return (int64_t)(raw >> 1) ^ -(int64_t)(raw & 1);
  }
  in->is_sound = false;
  return 0;
}

static inline int64_t read_int(struct reader *in) {
  return read_varint(in, 4);
}

/** Skips a key or value: its size (-1 for null) and that many bytes. Returns the size. */
static inline int64_t pass_part(struct reader *in) {
  const int64_t size = read_int(in);
  if (size < -1 || size > in->end - in->at) in->is_sound = false;
  else if (size > 0) in->at += size;
  return size;
}

static void pass_headers(struct reader *in) {
  const int64_t count = read_int(in);
  if (count < 0 || count > headers_max) in->is_sound = false;
  for (int64_t i = 0; i < count && in->is_sound; i++) {
    if (pass_part(in) < 0) in->is_sound = false;
    pass_part(in);
  }
}

bool check_records(const uint8_t *at, const uint8_t *end, struct record_rules rules, int64_t *latest) {
  struct reader in = {at, end, true};
  *latest = INT64_MIN;
  for (int32_t index = 0; index < rules.count; index++) {
    in.end = end;
    const int64_t size = read_int(&in);
    if (!in.is_sound || size < 1 || size > end - in.at) return false;
    in.end = in.at + size;
    in.at++; // The attributes, of which none is defined.
    const int64_t time = read_varint(&in, 7);
    if (read_int(&in) != index) return false;
    const bool has_key = pass_part(&in) >= 0;
    pass_part(&in);
    pass_headers(&in);
    if (!in.is_sound || in.at != in.end) return false;
    if (time < rules.time_min || time > rules.time_max) return false;
    if (!has_key && rules.keys_required) return false;
    if (time > *latest) *latest = time;
  }
  return rules.count > 0 && in.at == end;
}
