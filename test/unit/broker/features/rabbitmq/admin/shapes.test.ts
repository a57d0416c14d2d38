// What the bodies of the management API may look like, as RabbitMQ's clients write them.

import { bindingOf, policyOf, queueOf } from '@samsa/broker/features/rabbitmq/admin/json'
import { vhostSettings } from '@samsa/broker/features/rabbitmq/admin/vhosts'
import { expect, it } from 'vitest'

const ends = { source: 'e', destination: 'q', destinationKind: 'queue' } as const
const refusal = (message: string) => expect.objectContaining({ status: 400, message })

it('takes numbers and booleans as text', () => {
  const queue = queueOf('q', { durable: 'true', auto_delete: 'false' })
  expect(queue).toMatchObject({ isDurable: true, isAutoDelete: false })
  expect(policyOf('p', { pattern: '1', priority: '-2' })).toMatchObject({
    pattern: '1',
    priority: -2,
  })
})

it('takes null for an absent field, and [] for an empty object', () => {
  for (const body of [[], { durable: null, arguments: null }, { arguments: [] }]) {
    expect(queueOf('q', body)).toEqual(queueOf('q', {}))
  }
  expect(() => policyOf('p', { pattern: null })).toThrow(refusal('pattern is missing'))
  expect(() => queueOf('q', { arguments: [1] })).toThrow(refusal('arguments must be an object'))
})

it('leaves the values of a table as they are', () => {
  const { arguments: table } = queueOf('q', { arguments: { a: null, b: '1', c: [] } })
  expect([...table.values()].map(({ type }) => type)).toEqual(['V', 'S', 'A'])
})

it.each([[['a', '', 'b']], ['a, b,']])('reads the tags %j, also from metadata', (tags) => {
  for (const body of [{ tags }, { metadata: { tags } }, { tags, metadata: { tags: 'c' } }]) {
    expect(vhostSettings(body, {}).settings).toEqual({ tags: ['a', 'b'] })
  }
})

it('limits a name to 255 bytes of well-formed UTF-8, and never shows it', () => {
  const longest = `${'é'.repeat(127)}a`
  expect(bindingOf(ends, { routing_key: longest }).routingKey).toBe(longest)
  for (const routing_key of [`${longest}a`, '\ud800', 7, {}]) {
    expect(() => bindingOf(ends, { routing_key })).toThrow(
      refusal('routing_key must be a string of at most 255 bytes of UTF-8'),
    )
  }
})
