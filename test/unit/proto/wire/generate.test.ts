// When a message gets generated code, and when it does not.

import { execFileSync } from 'node:child_process'
import { interpretedUses, message } from '@samsa/proto/wire/message'
import { Reader } from '@samsa/proto/wire/reader'
import { array, field, int8, string } from '@samsa/proto/wire/types'
import { Writer } from '@samsa/proto/wire/writer'
import { afterEach, describe, expect, it, vi } from 'vitest'

const options = { name: 'Sample', versions: '0-1', flexible: 'none' }

afterEach(() => vi.restoreAllMocks())

function often<Result>(use: () => Result): Result {
  for (let index = 0; index < interpretedUses; index++) use()
  return use()
}

describe('generated code', () => {
  it('is made once, and only for the version and direction that are used often', () => {
    const sample = message(options, { id: int8 })
    const decode = (version: number) => sample.decode(new Reader(Buffer.of(7)), version)
    const generations = vi.spyOn(globalThis, 'Function')
    for (let index = 0; index < interpretedUses; index++) decode(0)
    decode(1)
    sample.encode(new Writer(), { id: 7 }, 0)
    expect(generations).toHaveBeenCalledTimes(0)
    expect(decode(0)).toEqual({ id: 7 })
    expect(generations).toHaveBeenCalledTimes(1)
    often(() => decode(0))
    expect(generations).toHaveBeenCalledTimes(1)
  })

  it('gives each value its own default objects', () => {
    const sample = message(options, { list: field(array(int8), { since: 1 }) })
    const decode = () => sample.decode(new Reader(Buffer.alloc(0)), 0)
    often(decode).list.push(1)
    expect(decode()).toEqual({ list: [] })
  })

  it('still pauses after each element of a long array', () => {
    const sample = message(options, { items: array({ id: int8 }) })
    const items = Array.from({ length: 50 }, (_, id) => ({ id }))
    const { pauses, bytes } = often(() => {
      const writer = new Writer()
      const steps = [...sample.encodeInSteps(writer, { items }, 0)]
      return { pauses: steps.length, bytes: writer.toBuffer() }
    })
    expect(pauses).toBe(50)
    expect(often(() => [...sample.decodeInSteps(new Reader(bytes), 0)])).toHaveLength(50)
    expect(sample.decode(new Reader(bytes), 0)).toEqual({ items })
  })

  it('takes names and defaults as data, whatever characters they have', () => {
    const odd = '"\'`\\\n*/ }'
    const fields = { [odd]: field(string, { since: 1, default: odd }) }
    const sample = message({ ...options, name: odd }, fields)
    for (const version of [0, 1]) {
      const roundTrip = () => {
        const writer = new Writer()
        sample.encode(writer, {}, version)
        return sample.decode(new Reader(writer.toBuffer()), version)
      }
      expect(often(roundTrip)).toEqual({ [odd]: odd })
    }
  })

  it('leaves the work to the interpreter where code generation is forbidden', () => {
    const script = `
      import { heartbeatResponse } from '@samsa/proto/kafka/heartbeat'
      import { Reader } from '@samsa/proto/wire/reader'
      import { Writer } from '@samsa/proto/wire/writer'
      let value = { errorCode: 27 }
      for (let index = 0; index < ${2 * interpretedUses}; index++) {
        const writer = new Writer()
        heartbeatResponse.encode(writer, value, 4)
        value = heartbeatResponse.decode(new Reader(writer.toBuffer()), 4)
      }
      console.log(JSON.stringify(value))`
    const flags = ['--disallow-code-generation-from-strings', '--input-type=module']
    const output = execFileSync(process.execPath, [...flags, '-e', script], { encoding: 'utf8' })
    expect(JSON.parse(output)).toEqual({ throttleTimeMs: 0, errorCode: 27 })
  })
})
