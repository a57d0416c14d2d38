// A value that does not fit its shape is refused by the name of the field, without its value.

import {
  anyObject,
  checked,
  closed,
  flag,
  integers,
  listOf,
  loosened,
  mapOf,
  objectOf,
  oneOf,
  orNull,
  problemsOf,
  refined,
  text,
} from '@samsa/base/json-shape'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

class Refusal extends Error {}

const user = objectOf({ name: { ...text, minLength: 1, maxLength: 2 } }, { isAdmin: flag })
const shape = closed(
  objectOf(
    { users: listOf(user, 1, 2) },
    {
      nodes: orNull(integers(1, 3)),
      level: oneOf(['low', 'high']),
      labels: mapOf(text, 1),
      host: { ...text, pattern: '^\\w+$', title: 'a host name' },
      id: refined({ ...text, pattern: '.' }, (id) => id !== 'root', 'is reserved'),
    },
  ),
)
const read = (value: unknown) => checked(shape, value, 'the plan', (why) => new Refusal(why))
const users = [{ name: 'a' }]

it('returns a value that fits as it is', () => {
  const plan = { users: [{ name: '🙂🙂', other: 1 }], nodes: null, labels: { a: 'b' } }
  expect(read(plan)).toBe(plan)
})

it.each([
  [[], 'the plan must be an object'],
  [{}, 'users is missing'],
  [{ users: [] }, 'users must be an array of 1 to 2 items'],
  [{ users: [...users, {}] }, 'users[1].name is missing'],
  [{ users: [{ name: 'abc' }] }, 'users[0].name must be a string of 1 to 2 characters'],
  [{ users: [{ name: 'a', isAdmin: 'yes' }] }, 'users[0].isAdmin must be true or false'],
  [{ users, nodes: 1.5 }, 'nodes must be a whole number from 1 to 3'],
  [{ users, level: 'Low' }, 'level must be one of low, high'],
  [{ users, labels: { 'a\n': 1 } }, 'labels.a\\u000a must be a string'],
  [{ users, labels: { a: '', b: '' } }, 'labels must be an object of at most 1 members'],
  [{ users, host: 'a b' }, 'host must be a host name'],
  [{ users, id: '' }, 'id must be a string that is not empty'],
  [{ users, id: 'root' }, 'id is reserved'],
  [
    { constructor: users },
    "the plan has the unknown field 'constructor': it takes users, nodes, level, labels, host, id",
  ],
])('refuses %j', (value, message) => {
  expect(() => read(value)).toThrow(new Refusal(message))
})

it('throws only the error of its caller, whatever the value', async () => {
  const key = fc.constantFrom('users', 'nodes', 'level', 'labels', 'host', '__proto__')
  await fc.assert(
    fc.property(fc.dictionary(key, fc.jsonValue()), (fields) => {
      const value = { users, ...(fields as object) }
      try {
        return Object.is(read(value), value)
      } catch (error) {
        return error instanceof Refusal
      }
    }),
  )
})

it('lists every part that is at fault', () => {
  expect([...problemsOf(shape, { users: [{}, { name: 1 }], nodes: 4 }, 'it', 'spec')]).toEqual([
    'spec.users[0].name is missing',
    'spec.users[1].name must be a string of 1 to 2 characters',
    'spec.nodes must be a whole number from 1 to 3',
  ])
})

it.each([
  [flag, 'TRUE', true],
  [flag, 'false', false],
  [flag, 'no', 'no'],
  [integers(1, 3), '-12', -12],
  [integers(1, 3), '', ''],
  [integers(1, 3), '0x1', '0x1'],
  [orNull(integers(1, 3)), '2', 2],
  [{ anyOf: [flag, text] as const }, 'true', 'true'],
  [text, '12', '12'],
  [anyObject, [], {}],
  [anyObject, [1], [1]],
  [anyObject, { a: null, b: '1' }, { a: null, b: '1' }],
  [mapOf(flag), { a: null, b: 'true' }, { b: true }],
  [listOf(user), [{ name: null, isAdmin: 'true', more: [] }], [{ isAdmin: true, more: [] }]],
])('loosens for %j the value %j', (declared, value, expected) => {
  expect(loosened(declared, value)).toStrictEqual(expected)
})
