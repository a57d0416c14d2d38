// RocketMQ's names, ids, messages and filters, with generated values.

import { filterOf } from '@samsa/broker/features/rocketmq/messages/filters'
import { locatorOf, offsetAt, queuesAt } from '@samsa/broker/features/rocketmq/messages/locator'
import { rocketMqNameOf, topicNameOf } from '@samsa/broker/features/rocketmq/messages/names'
import { messageOf, recordOf } from '@samsa/broker/features/rocketmq/messages/records'
import { topicNameProblem } from '@samsa/controller/topic-names'
import { delayHeaders, delayOf } from '@samsa/proto/record/delay'
import { plainHeaders } from '@samsa/proto/record/queue-headers'
import { RocketMqError } from '@samsa/proto/rocketmq/codes'
import { hostBytes } from '@samsa/proto/rocketmq/host'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const topicOf = (id: string) => ({
  id,
  name: 't',
  partitions: Array.from({ length: 5_000 }, () => ({}) as never),
})

it("each of RocketMQ's names is a valid topic's, and comes back from it", async () => {
  const prefix = fc.constantFrom('', '%RETRY%', '%DLQ%')
  await fc.assert(
    fc.property(prefix, fc.stringMatching(/^[\w-]{1,9}([%|][\w-]{1,9}){0,3}$/), (start, rest) => {
      expect(topicNameProblem(topicNameOf(start + rest))).toBeNull()
      expect(rocketMqNameOf(topicNameOf(start + rest))).toBe(start + rest)
    }),
  )
})

it('a locator finds its partition and offset, also in a log of more than 2^36 records', async () => {
  const offset = fc.integer({ min: 0, max: 2 ** 50 })
  const later = fc.integer({ min: 1, max: 2 ** 36 })
  await fc.assert(
    fc.property(fc.uuid(), fc.nat(4_999), offset, later, (id, partition, at, behind) => {
      const queue = { topic: topicOf(id), partition }
      const locator = locatorOf(queue, at)
      expect(BigInt.asIntN(64, locator)).toBeGreaterThanOrEqual(0n)
      const image = { topicsById: new Map([[id, queue.topic]]) } as never
      expect(queuesAt(locator, image, [])).toEqual([queue])
      expect(offsetAt(locator, at + behind)).toBe(at)
    }),
  )
})

it('a message comes back from its record, whose headers mean nothing to the broker', async () => {
  const special = [
    ...Object.values(delayHeaders),
    'X-Priority',
    'x-ttl-ms',
    'x-tag',
    'TAGS',
    'KEYS',
  ]
  const name = fc.oneof(
    fc.constantFrom(...special, 'rocketmq.flag', 'rocketmq.property.a', '__SHARDINGKEY'),
    fc.string({ unit: 'grapheme', minLength: 1 }),
  )
  const pairs = fc.array(fc.tuple(name, fc.string({ unit: 'grapheme', minLength: 1 })))
  const source = {
    topic: topicOf('id'),
    partition: 0,
    name: 't',
    clusterName: 'c',
    storeHost: hostBytes(''),
  }
  const added = { CLUSTER: 'c', MSG_REGION: 'DefaultRegion', TRACE_ON: 'true' }
  await fc.assert(
    fc.property(pairs, fc.integer(), fc.nat(), (given, flag, reconsumeTimes) => {
      const properties = new Map([['UNIQ_KEY', 'id'], ...given])
      const birth = { bornTimestamp: 5, bornHost: '[::1]:80', reconsumeTimes }
      const record = recordOf({ flag, properties, body: Buffer.from('b') }, birth)
      expect(plainHeaders(record.headers, { forShareGroups: true })).toBe(record.headers)
      expect(delayOf(record.headers)).toEqual(delayOf([]))
      const message = messageOf({ ...record, offset: 0, timestampMs: 9 }, source)
      expect(message).toMatchObject({ ...birth, flag, bornHost: hostBytes(birth.bornHost) })
      expect(message.properties).toEqual(new Map([...properties, ...Object.entries(added)]))
    }),
  )
})

const properties = new Map(Object.entries({ a: '3', tag: 'own', TAGS: 'paid', like: "50%_'!" }))

it.each([
  ["TAGS is not null and TAGS in ('paid', 'sent')", true],
  ["tag = 'own'", true],
  ['a between 0 and 3 AND NOT a > 3', true],
  ['2 < a and 4 >= a', true],
  ['b > 1 or not b > 1', false],
  ["like contains '%_''!' and like STARTSWITH '50%' and like not endswith '%'", true],
  ["TAGS contains '_'", false],
  ['1 = 1', true],
  ["1 <> b and not (b contains 'x') and not (b not contains 'x')", true],
  ['b <> 1', false],
  ["1 > 2 or 'a' = 'b' or FALSE", false],
  ['TRUE and a is not null', true],
])('the SQL92 %s is %s', (expression, result) => {
  expect(filterOf('SQL92', expression)(properties)).toBe(result)
})

it('any SQL92 is a filter or is refused', async () => {
  const words = "a 1 -2.5 'x' '' ( ) , = < >= <> and not in between is null true contains".split(
    ' ',
  )
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...words), { maxLength: 8 }), (tokens) => {
      try {
        expect(filterOf('SQL92', tokens.join(' '))(properties)).toBeTypeOf('boolean')
      } catch (error) {
        expect(error).toBeInstanceOf(RocketMqError)
      }
    }),
  )
})
