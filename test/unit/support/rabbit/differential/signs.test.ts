// A sign must not excuse more than its listed difference.

import { describe, expect, it } from 'vitest'
import { isLetterForFullQueue } from '../../../../support/rabbit/differential/signs.ts'
import type { Played, Reply } from '../../../../support/rabbit/differential/situation.ts'
import type { Step, Table } from '../../../../support/rabbit/differential/steps.ts'

type Queues = Record<string, Reply[]>

const queues = { q0: { ready: 0 }, q1: { ready: 0 } }
const played = (step: Step, more: Partial<Played> = {}) => ({ step, queues, heard: {}, ...more })
const declared = (queue: string, table: Table) =>
  played({ do: 'queue', queue, options: { arguments: table } })
const declarations = [
  declared('q0', { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'q1' }),
  declared('q1', { 'x-max-length': 2, 'x-overflow': 'reject-publish' }),
]
const get: Step = { do: 'get', queue: 'q1' }
const plain = { body: 'm0', headers: {} }
const letter = (count = 1) => ({
  body: 'm1',
  headers: { 'x-first-death-queue': 'q0', 'x-death': [{ queue: 'q0', count }] },
})

function excuses(ours: Queues, theirs: Queues, earlier: readonly Played[] = []): boolean {
  const seen = (all: Queues) => {
    const counts = Object.entries(all).map(([name, { length }]) => [name, { ready: length }])
    return { queues: Object.fromEntries(counts), heard: {} }
  }
  return isLetterForFullQueue({
    played: [...declarations, ...earlier],
    step: get,
    ours: seen(ours),
    theirs: seen(theirs),
    left: { ours, theirs },
  })
}

describe('the sign of a letter for a full queue', () => {
  it('excuses a letter that RabbitMQ has dropped', () => {
    expect(excuses({ q1: [plain, letter()] }, { q1: [plain] })).toBe(true)
  })

  it('excuses the next letter of a message whose first a client has got', () => {
    expect(excuses({ q1: [letter(2)] }, { q1: [] }, [played(get, { response: letter() })])).toBe(
      true,
    )
  })

  it('excuses one delivery of such a letter, but not two', () => {
    const excusesDeliveries = (c0: Reply[]) =>
      isLetterForFullQueue({
        played: declarations,
        step: { do: 'consume', queue: 'q1', tag: 'c0' },
        ours: { queues, heard: { c0: [plain, ...c0] } },
        theirs: { queues, heard: { c0: [plain] } },
      })
    expect(excusesDeliveries([letter()])).toBe(true)
    expect(excusesDeliveries([letter(), letter()])).toBe(false)
  })

  it.each<[string, Queues, Queues]>([
    [
      'a second copy of a letter that RabbitMQ has',
      { q1: [letter(), letter()] },
      { q1: [letter()] },
    ],
    ['two copies of a letter that RabbitMQ has dropped', { q1: [letter(), letter()] }, { q1: [] }],
    ['a message that is no letter', { q1: [plain] }, { q1: [] }],
    ['a letter in a queue that refuses none', { q0: [letter()] }, { q0: [] }],
    ['a lost message beside letters', { q1: [letter(), letter(2)] }, { q1: [plain] }],
  ])('does not excuse %s', (_, ours, theirs) => {
    expect(excuses(ours, theirs)).toBe(false)
  })

  it('does not excuse a letter that a client has got before', () => {
    expect(excuses({ q1: [letter()] }, { q1: [] }, [played(get, { response: letter() })])).toBe(
      false,
    )
  })
})
