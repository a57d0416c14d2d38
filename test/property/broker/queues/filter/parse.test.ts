// A filter matches according to its syntax tree, however it is written, and no input makes the
// parser throw an unexpected error.

import { FilterError } from '@samsa/broker/config/filter/filter-error'
import { parseFilter } from '@samsa/broker/config/filter/parse'
import { compileFilter } from '@samsa/broker/queues/filter/compile'
import { fits, likeWildcards, topicWildcards, wordsOf } from '@samsa/broker/queues/filter/wildcards'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

type Headers = Readonly<Record<string, string>>
interface Tree {
  readonly text: string
  readonly respond: (headers: Headers) => boolean | null
}

const names = ['tag', 'price', 'a.b', 'x-y', '"or"', '"a ""b"""'] as const
const headerOf = (name: string) =>
  name === 'tag' ? 'x-tag' : name.replace(/^"|"$/g, '').replaceAll('""', '"')
const texts: fc.Arbitrary<string> = fc.constantFrom(
  '',
  'a',
  'b',
  "it's",
  '5',
  '-2.5',
  '10',
  'ab',
  'true',
)
const quoted = (text: string) => `'${text.replaceAll("'", "''")}'`

const signs = {
  '=': (a: number | string, b: number | string) => a === b,
  '<>': (a: number | string, b: number | string) => a !== b,
  '<': (a: number | string, b: number | string) => a < b,
  '>=': (a: number | string, b: number | string) => a >= b,
}

const comparison = fc
  .record({
    name: fc.constantFrom(...names),
    sign: fc.constantFrom(...(Object.keys(signs) as (keyof typeof signs)[])),
    value: fc.oneof(texts, fc.constantFrom(5, -2.5, 0)),
  })
  .map(({ name, sign, value }): Tree => {
    const written = typeof value === 'number' ? String(value) : quoted(value)
    return {
      text: `${name}${sign}${written}`,
      respond: (headers) => {
        const found = headers[headerOf(name)]
        if (found === undefined) return null
        if (typeof value === 'string') return signs[sign](found, value)
        return /^-?[\d.]+$/.test(found) ? signs[sign](Number(found), value) : null
      },
    }
  })
const missing = fc.constantFrom(...names).map(
  (name): Tree => ({
    text: `${name} IS NULL`,
    respond: (headers) => headers[headerOf(name)] === undefined,
  }),
)
const list = fc
  .record({ name: fc.constantFrom(...names), values: fc.array(texts, { minLength: 1 }) })
  .map(({ name, values }): Tree => {
    return {
      text: `${name} in (${values.map(quoted).join(', ')})`,
      respond: (headers) => {
        const found = headers[headerOf(name)]
        return found === undefined ? null : values.includes(found)
      },
    }
  })

const { tree } = fc.letrec<{ tree: Tree }>((tie) => ({
  tree: fc.oneof(
    { maxDepth: 4 },
    comparison,
    missing,
    list,
    tie('tree').map(({ text, respond }) => ({
      text: `not (${text})`,
      respond: (headers: Headers) => {
        const inner = respond(headers)
        return inner === null ? null : !inner
      },
    })),
    fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => ({
      text: `(${a.text}) and (${b.text})`,
      respond: (headers: Headers) => {
        const responses = [a.respond(headers), b.respond(headers)]
        if (responses.includes(false)) return false
        return responses.includes(null) ? null : true
      },
    })),
    fc.tuple(tie('tree'), tie('tree')).map(([a, b]) => ({
      text: `(${a.text}) Or\n(${b.text})`,
      respond: (headers: Headers) => {
        const responses = [a.respond(headers), b.respond(headers)]
        if (responses.includes(true)) return true
        return responses.includes(null) ? null : false
      },
    })),
  ),
}))

it('a parsed filter matches the same headers as a reference evaluation of its syntax tree', async () => {
  const headers = fc.dictionary(fc.constantFrom(...names.map(headerOf)), texts)
  await fc.assert(
    fc.property(tree, headers, ({ text, respond }, given) => {
      const filter = compileFilter(parseFilter(text))
      const found = filter.accepts((index) => given[filter.headers[index] ?? ''] ?? null)
      expect(found, text).toBe(respond(given) === true)
    }),
    { numRuns: 2000 },
  )
})

it('the parser throws only FilterError on random text', async () => {
  const words = fc.constantFrom(
    'a',
    "'b'",
    "'",
    '"',
    '(',
    ')',
    'and',
    'not',
    'in',
    ',',
    '=',
    '5',
    ' ',
  )
  const text = fc.oneof(
    fc.string(),
    fc.array(words).map((all) => all.join(' ')),
  )
  await fc.assert(
    fc.property(text, (written) => {
      try {
        parseFilter(written)
      } catch (error) {
        expect(error).toBeInstanceOf(FilterError)
      }
    }),
    { numRuns: 2000 },
  )
})

it('LIKE and topic wildcards match like the equivalent regular expressions', async () => {
  const some = (...parts: string[]) => fc.array(fc.constantFrom(...parts), { maxLength: 8 })
  await fc.assert(
    fc.property(some('a', 'b', '%', '_'), some('a', 'b'), (pattern, characters) => {
      const source = pattern.map((one) => ({ '%': '.*', _: '.' })[one] ?? one).join('')
      const isLike = fits(likeWildcards(pattern.join(''), null), characters)
      expect(isLike).toBe(new RegExp(`^${source}$`).test(characters.join('')))
    }),
    { numRuns: 2000 },
  )
  await fc.assert(
    fc.property(some('a', 'b', '#', '*'), some('a', 'b'), (pattern, words) => {
      const source = pattern.map((one) => ({ '#': '(?:\\w,)*', '*': '\\w,' })[one] ?? `${one},`)
      const matches = fits(topicWildcards(pattern.join('.')), wordsOf(words.join('.')))
      const expected = new RegExp(`^${source.join('')}$`).test(
        words.map((one) => `${one},`).join(''),
      )
      expect(matches).toBe(expected)
    }),
    { numRuns: 2000 },
  )
})
