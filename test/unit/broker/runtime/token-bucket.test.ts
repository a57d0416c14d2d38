// The balance of a quota, on a fake clock.

import { TokenBucket } from '@samsa/broker/runtime/token-bucket'
import { describe, expect, it } from 'vitest'

const options = { rate: 100, savedSecondsMax: 2, owedSecondsMax: 10 }

describe('TokenBucket', () => {
  it('imposes a wait after an overdraft until the debt is paid', () => {
    const bucket = new TokenBucket(options, 0, 0)
    expect(bucket.waitMs(0)).toBe(0)
    bucket.spend(50, 0)
    expect(bucket.waitMs(0)).toBe(500)
    expect(bucket.waitMs(400)).toBe(100)
    expect(bucket.waitMs(500)).toBe(0)
  })

  it('saves tokens for at most savedSecondsMax', () => {
    const bucket = new TokenBucket(options, 0, 0)
    bucket.spend(200, 60_000)
    expect(bucket.waitMs(60_000)).toBe(0)
    bucket.spend(1, 60_000)
    expect(bucket.waitMs(60_000)).toBe(10)
  })

  it('caps the debt at owedSecondsMax', () => {
    const bucket = new TokenBucket(options, 0, 0)
    bucket.spend(1_000_000, 0)
    expect(bucket.waitMs(0)).toBe(10_000)
    expect(bucket.waitMs(10_000)).toBe(0)
  })

  it('always imposes the maximum wait at a rate of 0', () => {
    const bucket = new TokenBucket({ ...options, rate: 0 }, 0, 2)
    bucket.spend(1, 0)
    expect(bucket.waitMs(0)).toBe(10_000)
    expect(bucket.waitMs(1_000_000)).toBe(10_000)
    bucket.change(options, 1_000_000)
    expect(bucket.waitMs(1_000_001)).toBe(0)
  })

  it('applies a new rate at once, also to existing debt', () => {
    const bucket = new TokenBucket(options, 0, 0)
    bucket.spend(100, 0)
    bucket.change({ ...options, rate: 1000 }, 0)
    expect(bucket.waitMs(0)).toBe(100)
  })

  it('is not harmed by a clock that goes back', () => {
    const bucket = new TokenBucket(options, 1_000, 0)
    bucket.spend(100, 1_000)
    expect(bucket.waitMs(0)).toBe(1000)
    expect(bucket.waitMs(1_500)).toBe(500)
  })
})
