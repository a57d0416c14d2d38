#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Whether this processor has the instruction; nothing else here may be called without it. */
bool has_crc32c(void);

/** Call once per process, before any thread calls crc32c. */
void prepare_crc32c(void);

/** Continues the checksum `before` over these bytes. */
uint32_t crc32c(uint32_t before, const uint8_t *at, size_t size);
