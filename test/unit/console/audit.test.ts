// Audit log lines: what they contain and what they must omit.

import { type Attempt, auditLine } from '@samsa/console/audit'
import { auditedItemsMax, auditedTextMax } from '@samsa/console/limits'
import { routes } from '@samsa/console/routes'
import { KafkaError } from '@samsa/kafka-client/errors'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { expect, it, vi } from 'vitest'
import { callOf } from '../../support/console/call.ts'
import { fakeCluster, fakeTopic } from '../../support/fake-cluster.ts'

vi.mock('@samsa/kafka-client/queues/held', () => ({
  cancelNamed: async () => ({ found: 3, late: 1 }),
}))

const attempt: Attempt = {
  audited: { action: 'move-offsets', fields: ['moves.to'] },
  user: 'ann',
  host: '10.0.0.7',
  forwardedFor: undefined,
  names: { group: 'billing' },
  fields: { moves: [{ to: 5, other: 1 }] },
}

it('records who changed what, and from where', () => {
  expect(JSON.parse(auditLine({ ...attempt, forwardedFor: '192.0.2.1' }, null, 0))).toEqual({
    level: 'info',
    time: '1970-01-01T00:00:00.000Z',
    name: 'samsa.audit',
    event: 'change',
    user: 'ann',
    host: '10.0.0.7',
    forwardedFor: '192.0.2.1',
    action: 'move-offsets',
    details: { group: 'billing', moves: [{ to: 5 }] },
    outcome: 'done',
  })
})

it('records a cancellation as done even if it was too late for some messages', async () => {
  const route = routes.find(({ audited }) => audited?.action === 'cancel-held')
  const cluster = fakeCluster({ topics: [fakeTopic('later')] })
  const call = callOf({ cluster, names: { topic: 'later' }, fields: { name: 'goes' } })
  const error = await route?.handle(call).catch((thrown: unknown) => thrown)
  expect(error).toMatchObject({ status: 409, message: expect.stringContaining('1 of 3') })
  const line = JSON.parse(auditLine(attempt, { error }, 0))
  expect(line).toMatchObject({ outcome: 'done', status: 409 })
})

it('has no password, config value or record content of any route, nor an error message', () => {
  const secret = 'hunter2'
  const list = [{ name: 'ssl.key.password', key: secret, value: secret }]
  const fields = {
    password: secret,
    key: secret,
    value: secret,
    name: { password: secret },
    headers: list,
    changes: list,
    configs: list,
  }
  const error = new KafkaError(errorCodes.INVALID_CONFIG, secret, secret)
  const lines = routes.flatMap(({ audited }) => {
    return audited === null ? [] : [auditLine({ ...attempt, audited, fields }, { error }, 0)]
  })
  expect(lines).toHaveLength(routes.filter(({ changes }) => changes).length)
  for (const line of lines) {
    expect(line).not.toContain(secret)
    expect(JSON.parse(line)).toMatchObject({ outcome: 'failed', error: 'INVALID_CONFIG' })
  }
})

it('is one line of bounded length, whatever was sent', () => {
  const group = `a\n\u009b\u2028\u202e${'b'.repeat(10_000)}`
  const moves = [null, 'text', ...Array.from({ length: 5_000 }, (_, to) => ({ to }))]
  const line = auditLine({ ...attempt, names: { group }, fields: { moves } }, null, 0)
  expect(line).toMatch(/^[ -~…]+\n$/)
  const { details } = JSON.parse(line)
  expect(details.group).toBe(`${group.slice(0, auditedTextMax)}…`)
  expect(details.moves).toHaveLength(auditedItemsMax)
  expect(details.movesCount).toBe(moves.length)
})
