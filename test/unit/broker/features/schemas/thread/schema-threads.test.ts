// How clients share the schema threads. The threads are stand-ins, which run the real tasks.

import {
  quickCpuMsMax,
  SchemaThreads,
  schemaCharsMax,
  slowForMs,
} from '@samsa/broker/features/schemas/thread/schema-threads'
import { Tasks } from '@samsa/broker/features/schemas/thread/tasks'
import { ThreadEndedError } from '@samsa/broker/runtime/on-demand-thread'
import { jsonRecordBytesMax } from '@samsa/proto/schema/limits'
import { expect, it } from 'vitest'
import { FakeTime } from '../../../../../support/fake-time.ts'

const avro = (text: string) => ({ type: 'AVRO', text, references: [] }) as const
const [cheap, costly, endless] = [avro('"int"'), avro('"long"'), avro('"double"')]

function setUp() {
  const [time, tasks] = [new FakeTime(), new Tasks()]
  const asked: string[] = []
  const threads = new SchemaThreads(time, (cpuMsMax) => ({
    async call(makeTask) {
      const task = await makeTask()
      const [{ text }, isQuick] = [task.schema, cpuMsMax === quickCpuMsMax]
      asked.push(`${isQuick ? 'quick' : 'slow'} ${text}`)
      const isTooMuch = text === endless.text || (isQuick && text === costly.text)
      if (isTooMuch) throw new ThreadEndedError(false)
      return tasks.respond(task)
    },
    close: async () => {},
  }))
  return { time, threads, asked }
}

it("lets a client pass another's waiting tasks", async () => {
  const { threads, asked } = setUp()
  const many = [1, 2, 3].map(() => threads.forms('a', cheap))
  await Promise.all([...many, threads.forms('b', avro('"null"'))])
  expect(asked.indexOf('quick "null"')).toBe(1)
})

it('moves only the client of a costly task to the slow thread, for a while', async () => {
  const { time, threads, asked } = setUp()
  await Promise.all([threads.forms('a', costly), threads.forms('a', cheap)])
  await threads.forms('b', cheap)
  time.advance(slowForMs)
  await threads.forms('a', cheap)
  expect(asked).toEqual(['quick "long"', 'slow "long"', 'slow "int"', 'quick "int"', 'quick "int"'])
})

it('refuses what is too much for both threads, and goes on', async () => {
  const { time, threads } = setUp()
  const [refused, next] = [threads.forms('a', endless), threads.forms('a', cheap)]
  await expect(refused).rejects.toThrow('too much time or memory')
  expect((await next).printed).toBe('"int"')
  const references = [{ name: 'large', text: ' '.repeat(schemaCharsMax) }]
  await expect(threads.forms('a', { ...cheap, references })).rejects.toThrow('has more than')
  await threads.close()
  expect(time.pending).toBe(0)
})

it('finds the first bad payload only if it is to decode', async () => {
  const { threads } = setUp()
  const payloads = [Buffer.of(128, 1), Buffer.of(2), Buffer.of(128), Buffer.of()]
  expect((await threads.check('a', cheap, payloads, true)).bad?.index).toBe(2)
  expect((await threads.check('a', cheap, payloads, false)).bad).toBeNull()
})

it('does not parse a JSON record that could exceed the heap', async () => {
  const schema = { type: 'JSON', text: '{}', references: [] } as const
  const payloads = [0, 1].map((more) => Buffer.from('1'.padEnd(jsonRecordBytesMax + more)))
  const { bad } = await setUp().threads.check('a', schema, payloads, true)
  expect(bad).toEqual({ index: 1, reason: expect.stringContaining('checked only up to') })
})
