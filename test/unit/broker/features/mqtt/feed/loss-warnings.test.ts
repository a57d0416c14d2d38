// What a node says of topics that delete queued messages.

import type { Source } from '@samsa/broker/features/mqtt/feed/routes'
import { LossWarnings } from '@samsa/broker/features/mqtt/log'
import { expect, it, vi } from 'vitest'

it("warns once each time that a rule's topic begins to lose messages", () => {
  const warn = vi.fn()
  const config = { cleanupPolicy: { compact: false, delete: true } }
  const warnings = new LossWarnings({
    routes: { topics: () => ['state'], sourcesOf: () => [{} as Source] },
    topicConfig: () => config,
    logger: { debug() {}, info() {}, warn, error() {} },
  })
  const counts = [false, true, true, false, true].map((compact) => {
    config.cleanupPolicy.compact = compact
    warnings.onMetadata()
    return warn.mock.calls.length
  })
  expect(counts).toEqual([0, 1, 1, 1, 2])
  expect(warn.mock.lastCall?.[0].reason).toContain('alter state -c cleanup.policy=delete')
})
