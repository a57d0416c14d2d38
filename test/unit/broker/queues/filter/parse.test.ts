// Parsing of filters, and the error messages for invalid ones.

import { parseFilter } from '@samsa/broker/config/filter/parse'
import { compileFilter } from '@samsa/broker/queues/filter/compile'
import { expect, it } from 'vitest'

function accepts(text: string, headers: Readonly<Record<string, string>>): boolean {
  const filter = compileFilter(parseFilter(text))
  return filter.accepts((index) => headers[filter.headers[index] ?? ''] ?? null)
}

it('finds records by tag, routing key and headers', () => {
  const order = { 'x-tag': 'paid', 'x-routing-key': 'order.eu.paid', price: '12.50', note: '50 %' }
  for (const text of [
    "tag = 'paid'",
    "tag = 'x' OR tag in ('sent', 'paid')",
    "routing_key matches 'order.*.paid.#'",
    "routing_key matches '#.eu.#' and price between 10 and 20",
    "note like '50 \\%' escape '\\' and not note like '6%'",
    'colour is null and price is not null',
    "price not in (1, 2) and price != 3 and colour = 'red' or price > 12.4",
  ]) {
    expect(accepts(text, order), text).toBe(true)
  }
  for (const text of [
    "routing_key matches 'order.*'",
    "colour <> 'red'",
    "not colour = 'red'",
    'tag > 5',
    'price not between 10 and 20',
  ]) {
    expect(accepts(text, order), text).toBe(false)
  }
})

it.each([
  ['tag = ', "expected a number, or a text in ' ', found the end at character 7"],
  ["tag = 'a", "a ' that is not closed at character 7"],
  ["tag = 'a' tag", 'expected and, or, or the end, found tag at character 11'],
  ["tag == 'a'", "expected a number, or a text in ' ', found = at character 6"],
  ['(tag is null', 'expected ), found the end at character 13'],
  ['5 = tag', 'expected the name of a header, found 5 at character 1'],
  ['tag + 1', 'unexpected + at character 5'],
  ['tag between 1 or 2', 'expected and, found or at character 15'],
  ["tag like 'a' escape 'ab'", 'expected one character to escape by at character 21'],
  [`${'('.repeat(40)}tag is null`, 'more than 32 levels at character 33'],
  [`tag = '${'a'.repeat(5000)}'`, 'more than 4096 characters at character 4097'],
])('says what is wrong with %j, and where', (text, message) => {
  expect(() => parseFilter(text)).toThrow(new Error(message))
})
