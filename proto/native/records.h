#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** A topic's rules for the records of a batch; times are relative to its base timestamp. */
struct record_rules {
  int32_t count;
  bool keys_required;
  double time_min;
  double time_max;
};

/**
 * Whether these are `count` valid records, in order and within the rules; if so, `latest` is set to
 * the largest timestamp.
 */
bool check_records(const uint8_t *at, const uint8_t *end, struct record_rules rules, int64_t *latest);
