// CRC-32C by the processor's own instruction. It takes three cycles and one can start in each
// cycle, so three parts of the input are processed at once. Their checksums are combined by tables
// that advance a checksum over that many zero bytes.

#include "crc32c.h"
#include <string.h>

#if defined(__x86_64__)
#define HARDWARE __attribute__((target("sse4.2")))
#define crc_byte(crc, byte) __builtin_ia32_crc32qi((uint32_t)(crc), byte)
#define crc_word(crc, word) __builtin_ia32_crc32di(crc, word)
bool has_crc32c(void) {
  __builtin_cpu_init();
  return __builtin_cpu_supports("sse4.2");
}
#elif defined(__aarch64__) && defined(__linux__)
#include <sys/auxv.h>
#define HARDWARE
static inline uint32_t crc_byte(uint32_t crc, uint8_t byte) {
  __asm__(".arch_extension crc\n\tcrc32cb %w0, %w0, %w1" : "+r"(crc) : "r"(byte));
  return crc;
}
static inline uint64_t crc_word(uint64_t crc, uint64_t word) {
  __asm__(".arch_extension crc\n\tcrc32cx %w0, %w0, %x1" : "+r"(crc) : "r"(word));
  return crc;
}
bool has_crc32c(void) {
  const unsigned long crc32 = 1ul << 7; // HWCAP_CRC32
  return (getauxval(AT_HWCAP) & crc32) != 0;
}
#else
#error "no instruction for CRC-32C is known here"
#endif

static const uint32_t polynomial = 0x82f63b78; // bits reversed

// Size in bytes of each of the three parts. Larger parts need fewer combining steps.
enum { long_part = 8192, short_part = 256 };

// Advances a checksum over one part's length of zero bytes; one table per byte of the checksum.
typedef uint32_t zeros_table[4][256];
static zeros_table long_zeros, short_zeros;

static uint32_t after_zeros(const zeros_table table, uint32_t crc) {
  return table[0][crc & 255] ^ table[1][crc >> 8 & 255] ^ table[2][crc >> 16 & 255] ^ table[3][crc >> 24];
}

static uint32_t after_short_part(uint32_t crc) {
  for (int i = 0; i < 8 * short_part; i++) crc = crc >> 1 ^ (crc & 1 ? polynomial : 0);
  return crc;
}

static uint32_t after_long_part(uint32_t crc) {
  for (int i = 0; i < long_part / short_part; i++) crc = after_zeros(short_zeros, crc);
  return crc;
}

// `after` is linear, so its results for single bits determine all others.
static void fill_table(zeros_table table, uint32_t (*after)(uint32_t)) {
  for (int byte = 0; byte < 4; byte++) {
    for (int bit = 0; bit < 8; bit++) {
      const int value = 1 << bit;
      table[byte][value] = after((uint32_t)value << 8 * byte);
      for (int below = 1; below < value; below++)
        table[byte][value + below] = table[byte][value] ^ table[byte][below];
    }
  }
}

static uint64_t word_at(const uint8_t *at) {
  uint64_t word;
  memcpy(&word, at, sizeof word);
  return word;
}

HARDWARE static inline __attribute__((always_inline)) uint64_t
three_parts(uint64_t crc, const uint8_t *at, size_t part, const zeros_table zeros) {
  uint64_t second = 0, third = 0;
  for (size_t i = 0; i < part; i += 8) {
    crc = crc_word(crc, word_at(at + i));
    second = crc_word(second, word_at(at + part + i));
    third = crc_word(third, word_at(at + 2 * part + i));
  }
  crc = after_zeros(zeros, (uint32_t)crc) ^ second;
  return after_zeros(zeros, (uint32_t)crc) ^ third;
}

HARDWARE uint32_t crc32c(uint32_t before, const uint8_t *at, size_t size) {
  uint64_t crc = before ^ 0xffffffff;
  for (; size >= 3 * long_part; at += 3 * long_part, size -= 3 * long_part)
    crc = three_parts(crc, at, long_part, long_zeros);
  for (; size >= 3 * short_part; at += 3 * short_part, size -= 3 * short_part)
    crc = three_parts(crc, at, short_part, short_zeros);
  for (; size >= 8; at += 8, size -= 8) crc = crc_word(crc, word_at(at));
  for (; size > 0; at++, size--) crc = crc_byte(crc, *at);
  return (uint32_t)crc ^ 0xffffffff;
}

void prepare_crc32c(void) {
  fill_table(short_zeros, after_short_part);
  fill_table(long_zeros, after_long_part);
}
