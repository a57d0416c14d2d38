#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Whether the processor has a CRC-32C instruction. The other functions require it. */
bool has_crc32c(void);

/** Call once per process, before any thread calls crc32c. */
void prepare_crc32c(void);

/** Continues the checksum `before` over these bytes. */
uint32_t crc32c(uint32_t before, const uint8_t *at, size_t size);
