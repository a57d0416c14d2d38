// When a client reports persistent failures, and when it stays silent.

import { RetryNotice } from '@samsa/kafka-client/retry-notice'
import { describe, expect, it } from 'vitest'

describe('a retry notice', () => {
  it('is given after 2 s of failures, and then every 10 s', () => {
    const told: string[] = []
    const notice = new RetryNotice((reason) => told.push(reason))
    for (let nowMs = 0; nowMs <= 25_000; nowMs += 500) {
      notice.failed(new Error('the disk is full'), 0, nowMs)
    }
    expect(told).toEqual([
      'still trying after 2 s: the disk is full',
      'still trying after 12 s: the disk is full',
      'still trying after 22 s: the disk is full',
    ])
  })

  it('is not given for short failures, however frequent', () => {
    const told: string[] = []
    const notice = new RetryNotice((reason) => told.push(reason))
    for (let nowMs = 0; nowMs <= 60_000; nowMs += 1_000) {
      notice.failed(new Error('no leader'), nowMs - 1_500, nowMs)
    }
    expect(told).toEqual([])
  })
})
