// A wrong option of a test cluster is refused by its name.

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { UsageError } from '../../../../cli/errors.ts'
import { checkContents, checkOptions } from '../../../../cli/testing/check-options.ts'

const user = { name: 'a', password: 'hunter2' }
const withAcl = (acl: object) => ({ users: [{ ...user, acls: [acl] }] })

it.each([
  [3, 'the options must be an object'],
  [{ node: 3 }, 'unknown option node; did you mean nodes?'],
  [{ image: 'x' }, 'unknown option image; there are nodes, topics'],
  [{ nodes: '3' }, 'nodes must be a whole number from 1 to 31'],
  [{ nodes: 0 }, 'nodes must be'],
  [{ topics: 'a' }, 'topics must be an array'],
  [{ topics: ['a', 2] }, 'topics[1] must be a name'],
  [{ topics: ['a', { name: 'a' }] }, 'topics has a twice'],
  [{ topics: [{ name: 'a', partition: 2 }] }, 'topics[0].partition; did you mean partitions?'],
  [{ topics: [{ name: 'a', configs: { b: null } }] }, "topics[0].configs['b'] must be a string"],
  [{ configs: new Map([['a', 'b']]) }, 'configs must be an object'],
  [{ users: [{ name: 'a' }] }, 'users[0].password must be a string'],
  [{ users: [{ ...user, name: 'a;User:b' }] }, 'users[0].name must be a name without'],
  [withAcl({ topic: 't', operations: ['read'] }), 'users[0].acls[0].operations[0] must be one of'],
  [withAcl({ topic: 't', group: 'g', operations: [] }), 'users[0].acls[0] must have exactly one'],
  [{ bucket: '' }, 'bucket must be true, a folder'],
  [{ log: 'debug' }, 'log must be true or a function'],
])('refuses %j', (options, message) => {
  expect(() => checkOptions(options)).toThrow(message)
})

it('takes undefined for a missing option', () => {
  const options = { nodes: undefined, topics: [{ name: 'a', partitions: undefined }] }
  expect(checkOptions(options)).toEqual(options)
})

it('refuses in a file what the command has a flag for', () => {
  expect(() => checkContents({ nodes: 3 })).toThrow('unknown option nodes')
})

it('throws only its own error, whatever the options hold', async () => {
  const key = fc.constantFrom('nodes', 'topics', 'users', 'configs', 'bucket', 'log')
  const value = fc.oneof(fc.anything(), fc.array(fc.record({ name: fc.anything() })))
  await fc.assert(
    fc.property(fc.dictionary(key, value, { maxKeys: 1 }), (options) => {
      try {
        return checkOptions(options) === options
      } catch (error) {
        return error instanceof UsageError
      }
    }),
  )
})
