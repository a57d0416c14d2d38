// Audit log output for a few events and for floods of events.

import {
  Audit,
  coarseMax,
  distinctMax,
  failedChangesMax,
  fieldCharsMax,
  repeatMs,
} from '@samsa/broker/access/audit/audit'
import type { AuditEvent, AuditKind, AuditLine } from '@samsa/broker/access/audit/event'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../../support/fake-time.ts'

const denied: AuditEvent = {
  event: 'denied',
  principal: 'User:bob',
  host: '10.0.0.1',
  listener: 'EXTERNAL',
  api: 'Produce',
  operation: 'WRITE',
  resource: 'TOPIC:orders',
}
const ofTopic = (index: number) => ({ ...denied, resource: `TOPIC:t${index}` })

function start(...kinds: AuditKind[]) {
  const time = new FakeTime()
  const lines: AuditLine[] = []
  const dropped: AuditKind[] = []
  const audit = new Audit({
    kinds: new Set(kinds),
    timers: time,
    emit: (line) => lines.push(line),
    onDropped: (kind) => dropped.push(kind),
  })
  return { audit, time, lines, dropped }
}

describe('the audit log', () => {
  it('logs an event immediately, and its repetitions later as a count', () => {
    const { audit, time, lines } = start('denied')
    for (let i = 0; i < 1_000; i++) audit.record(denied)
    expect(lines).toEqual([{ ...denied, count: 1 }])
    time.advance(repeatMs)
    expect(lines).toEqual([
      { ...denied, count: 1 },
      { ...denied, count: 999 },
    ])
  })

  it('forgets an event that does not repeat, and leaves no timer pending', () => {
    const { audit, time, lines } = start('denied')
    audit.record(denied)
    time.advance(repeatMs)
    expect(time.pending).toBe(0)
    audit.record(denied)
    expect(lines.map(({ count }) => count)).toEqual([1, 1])
  })

  it('still logs a successful change after a flood of failed changes', () => {
    const { audit, lines } = start('change')
    const change: AuditEvent = { ...denied, event: 'change', error: 'UNKNOWN_TOPIC_ID' }
    for (let i = 0; i < distinctMax.change; i++) audit.record({ ...change, resource: `TOPIC:${i}` })
    expect(lines).toHaveLength(failedChangesMax + 1)
    const { error: _, ...changes } = change
    audit.record(changes)
    expect(lines.at(-1)).toEqual({ ...changes, count: 1 })
  })

  it('aggregates a flood of distinct events separately for each principal', () => {
    const { audit, lines, dropped } = start('denied')
    for (let i = 0; i < 10_000; i++) audit.record(ofTopic(i))
    expect(lines).toHaveLength(distinctMax.denied + 1)
    audit.record({ ...denied, principal: 'User:carol' })
    const { event, host, listener } = denied
    expect(lines.at(-1)).toEqual({ event, host, listener, principal: 'User:carol', count: 1 })
    audit.close()
    const told = lines.reduce((sum, { count }) => sum + count, 0)
    expect(told).toBe(10_001)
    expect(dropped).toEqual([])
  })

  it('counts events beyond its limits as dropped', () => {
    const { audit, lines, dropped } = start('denied')
    for (let i = 0; i < 1_000; i++) audit.record({ ...ofTopic(i), host: `10.0.0.${i}` })
    expect(lines).toHaveLength(distinctMax.denied + coarseMax)
    expect(dropped).toHaveLength(1_000 - lines.length)
  })

  it('aggregates a flood of failed log-ins with made-up user names by host', () => {
    const { audit, lines, dropped } = start('failed-log-in')
    const { host, listener } = denied
    for (let i = 0; i < 10_000; i++) {
      audit.record({ event: 'failed-log-in', principal: `User:${i}`, host, listener })
    }
    expect(lines.at(-1)).toMatchObject({ principal: '(many)', host })
    expect(dropped).toEqual([])
  })

  it('logs only the configured event kinds, and truncates long fields', () => {
    const { audit, lines } = start('denied')
    audit.record({ ...denied, event: 'allowed' })
    audit.record({ ...denied, resource: 'x'.repeat(32_000) })
    expect(lines.map(({ resource }) => resource?.length)).toEqual([fieldCharsMax + 3])
  })
})
