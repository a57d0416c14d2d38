// The next copy step of a moving log, for each state of the log and of its copy.

import {
  type CopiedSegment,
  nextCopyStep,
  type SourceSegment,
} from '@samsa/broker/log/move/copy-plan'
import { describe, expect, it } from 'vitest'

const restMax = { bytes: 100, segments: 2 }

function closed(content: object, sizeBytes: number, isSettled = true): SourceSegment {
  return { content, sizeBytes, isSettled, indexBytes: 20 }
}

function active(content: object, sizeBytes: number): SourceSegment {
  return { content, sizeBytes, isSettled: false, indexBytes: 0 }
}

function copies(...copied: [content: object, sizeBytes: number, isWhole?: boolean][]) {
  return new Map(
    copied.map(([content, sizeBytes, isWhole = false]): [object, CopiedSegment] => {
      return [content, { content, sizeBytes, isWhole }]
    }),
  )
}

const [a, b, c] = [{}, {}, {}]

describe('the next step of a copy', () => {
  it('is the first segment that lacks records', () => {
    const sources = [closed(a, 500), closed(b, 500), active(c, 10)]
    const step = nextCopyStep(sources, copies([a, 500, true]), restMax)
    expect(step).toEqual({ kind: 'copy', source: sources[1] })
  })

  it('is to finish a settled segment whose records are copied, before the next is begun', () => {
    const sources = [closed(a, 500), closed(b, 500), active(c, 10)]
    const step = nextCopyStep(sources, copies([a, 500]), restMax)
    expect(step).toEqual({ kind: 'finish', source: sources[0] })
  })

  it('is to settle closed segments if too many are unsettled', () => {
    const sources = [closed(a, 9, false), closed(b, 9, false), active(c, 9)]
    expect(nextCopyStep(sources, copies([a, 9], [b, 9], [c, 9]), restMax).kind).toBe('settle')
  })

  it('is to copy what the active segment has grown by, until little is left', () => {
    expect(nextCopyStep([active(a, 501)], copies([a, 400]), restMax).kind).toBe('copy')
    expect(nextCopyStep([active(a, 500)], copies([a, 400]), restMax).kind).toBe('swap')
  })

  it('is to swap even while new segments are rolled, so that the move ends', () => {
    const sources = [closed(a, 500), closed(b, 60, false), active(c, 10)]
    expect(nextCopyStep(sources, copies([a, 500, true]), restMax).kind).toBe('swap')
  })

  it('is to swap a log without records at once', () => {
    expect(nextCopyStep([active(a, 0)], copies(), restMax).kind).toBe('swap')
  })

  it('is to discard a copied segment that the log no longer has, before copying more', () => {
    const step = nextCopyStep([closed(b, 500), active(c, 10)], copies([a, 500, true]), restMax)
    expect(step).toMatchObject({ kind: 'discard', copied: { content: a } })
  })
})
