// The broker configs that say when the cluster spreads its load, and by which moves.

import type { ConfigSection } from '../../config/catalog.ts'
import { atLeast, between, oneOf } from '../../config/checks.ts'
import { int, long, string } from '../../config/definition.ts'

export interface BalanceConfig {
  readonly mode: 'off' | 'leaders' | 'replicas'
  readonly busyFraction: number
  readonly intervalMs: number
  readonly throttleBytesPerSecond: number
}

export const modeKey = 'samsa.balance.mode'
export const throttleKey = 'samsa.balance.throttle.bytes.per.second'
const busyKey = 'samsa.balance.busy.percent'
const intervalKey = 'samsa.balance.interval.ms'

export const balanceConfig: ConfigSection<BalanceConfig> = {
  keys: () => [
    string(modeKey, 'leaders', 'medium', {
      check: oneOf('off', 'leaders', 'replicas'),
      dynamic: 'cluster-wide',
      effective:
        'What the cluster moves by itself to relieve a busy broker; replicas includes leaders.',
    }),
    int(busyKey, 80, 'low', {
      check: between(1, 100),
      dynamic: 'cluster-wide',
      effective: "A broker is busy if its main thread has work for this part of six samples' time.",
    }),
    int(intervalKey, 10_000, 'low', {
      check: between(100, 3_600_000),
      dynamic: 'cluster-wide',
      effective: 'Interval between the samples of how busy a broker is, and of its traffic.',
    }),
    long(throttleKey, 52_428_800, 'low', {
      check: atLeast(1024),
      dynamic: 'cluster-wide',
      effective: 'How fast a broker copies from each leader when replicas move by themselves.',
    }),
  ],
  read: (values) => ({
    mode: values.string(modeKey) as BalanceConfig['mode'],
    busyFraction: values.number(busyKey) / 100,
    intervalMs: values.number(intervalKey),
    throttleBytesPerSecond: values.number(throttleKey),
  }),
}
