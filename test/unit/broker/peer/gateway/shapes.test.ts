// What shapes accept, and how they name a field that does not fit.

import {
  array,
  nullable,
  number,
  object,
  oneOf,
  optional,
  record,
  string,
  tuple,
  variants,
} from '@samsa/broker/peer/gateway/shapes'
import { afterEach, describe, expect, it, vi } from 'vitest'

const declare = () =>
  variants({
    put: { offsets: array(number), note: optional(string) },
    list: {
      pairs: array(tuple(string, oneOf(0, 1))),
      byName: nullable(record(object({ id: number }))),
    },
  })

afterEach(() => void vi.unstubAllGlobals())

describe.each([true, false])('where code may be generated: %s', (mayGenerate) => {
  it.each([
    [{ type: 'put', offsets: [1, 2 ** 40], other: 1 }, null],
    [{ type: 'put', offsets: [Number.POSITIVE_INFINITY] }, null],
    [{ type: 'put', offsets: [1, '2'] }, '.offsets.1'],
    [{ type: 'put', offsets: [], note: null }, '.note'],
    [{ type: 'put' }, '.offsets'],
    [{ type: 'list', pairs: [['a', 1, 'newer']], byName: null }, null],
    [{ type: 'list', pairs: [['a', 2]], byName: null }, '.pairs.0.1'],
    [{ type: 'list', pairs: [], byName: { a: {} } }, '.byName.a.id'],
    [{ type: 'constructor' }, '.type'],
    [[], ''],
  ])('%j has the mismatch %s', (value, path) => {
    function refuse() {
      throw new EvalError('code generation is disallowed')
    }
    const [shape, received] = [declare(), JSON.parse(JSON.stringify(value))]
    if (!mayGenerate) vi.stubGlobal('Function', refuse)
    const found = shape.mismatch(received)
    vi.unstubAllGlobals()
    expect(found).toBe(path)
  })
})
