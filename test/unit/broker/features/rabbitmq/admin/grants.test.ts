// RabbitMQ's permissions as ACLs: they may allow less than the patterns, but never more.

import { Authorizer } from '@samsa/broker/access/authorization/authorizer'
import { ApiError } from '@samsa/broker/features/rabbitmq/admin/errors'
import { grantsOf, patternsIn } from '@samsa/broker/features/rabbitmq/admin/grants'
import { importedReading } from '@samsa/broker/features/rabbitmq/admin/import-patterns'
import { covers, patternOf, scopesOf } from '@samsa/broker/features/rabbitmq/admin/patterns'
import { Rights } from '@samsa/broker/features/rabbitmq/rights'
import { catalog } from '@samsa/broker/features/table'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

const vhosts = ['/', 'a', 'a.b']
const names = [
  'a',
  'b',
  'ab',
  'ba',
  'aa',
  'a.b',
  'abb',
  '.',
  '*',
  '__a',
  '_vhost.a.a',
  '/exchange/a',
]
const kafkaTopics = ['bb', '__consumer_offsets']

function grants(vhost: string, read: string) {
  return grantsOf({ user: 'ann', vhost, kafkaTopics }, { configure: '', write: '^$', read })
}

it.each([
  ['.*', '.*', true],
  ['^$', '', true],
  ['^app\\.(?:a|b.*)$', '^app\\.a$|^app\\.b.*', true],
  ['^a|b$', '^a.*|^b$', false],
  ['^a.b$', '^a\\.b$', false],
])('reads %s as %s', (pattern, same, isExact) => {
  const read = scopesOf(pattern)
  expect([patternOf(read.scopes), read.isExact]).toEqual([same, isExact])
  expect(patternsIn(grants('a', pattern).acls, 'a')?.read ?? '').toBe(same)
})

it.each(['.*\\.log$', '^a\\.*', '^(a)?', '^(?!amq)', '\\d', '(a', '(a|b)'.repeat(30)])(
  'refuses %s',
  (pattern) => {
    expect(() => scopesOf(pattern)).toThrow('samsa acl add')
  },
)

const imported = (pattern: string, known: readonly string[]) =>
  importedReading(pattern, new Set(known), { isOver: false, next: async () => {} })

it.each([
  ['.*\\.log$', '', ['a.log']],
  ['^(amq\\.gen.*|.*\\.log)$', '^amq\\.gen.*', ['a.log']],
  ['^a[|(]b|^q\\d+$|^x', '^x.*', ['q12']],
  ['^(?!amq\\.).*', '', ['a.log', 'q12']],
  ['(?i)^Q|^x', '', ['q12']],
  ['12', '^12.*', ['q12']],
])('imports %s as %s and %j', async (pattern, simple, names) => {
  const { scopes, listed } = await imported(pattern, ['a.log', 'q12', 'amq.topic'])
  expect([patternOf(scopes), listed?.map(({ name }) => name)]).toEqual([simple, names])
})

it('imports all known names that any pattern matches, and no name that it does not', async () => {
  const pieces =
    'a b . \\. .* * + ? {2} ^ $ | ( ) (?: (a|b) (|a) [a|b] [^a] [(] \\| \\( \\w \\b ^(?!a)'
  const patterns = fc.array(fc.constantFrom(...pieces.split(' ')), { minLength: 1, maxLength: 6 })
  const unit = fc.constantFrom('a', 'b', '.', '|', '(', 'x')
  const name = fc.string({ unit, minLength: 1, maxLength: 3 })
  const some = fc.array(name, { size: 'medium' })
  const property = fc.property(patterns, some, some, async (parts, known, later) => {
    const parsed = await imported(parts.join(''), known).catch((error: unknown) => {
      if (!(error instanceof ApiError)) throw error
      return null
    })
    fc.pre(parsed !== null)
    const scopes = [...parsed.scopes, ...(parsed.listed ?? [])]
    const isAllowed = (one: string) => scopes.some((scope) => covers(scope, one))
    const source = sourceOf(parts.join(''))
    expect(known.filter(isAllowed)).toEqual(known.filter((one) => source.test(one)))
    expect(later.filter((one) => isAllowed(one) && !source.test(one))).toEqual([])
  })
  await fc.assert(property, { numRuns: 500 })
})

/** Passes over the few that only JavaScript refuses, such as `^*`. */
function sourceOf(pattern: string): RegExp {
  try {
    return new RegExp(pattern)
  } catch {
    throw new fc.PreconditionFailure()
  }
}

it("allows no other name, vhost or topic of Kafka's", async () => {
  const piece = fc.constantFrom(
    'a',
    'b',
    '.',
    '\\.',
    '\\*',
    '.*',
    '*',
    '^',
    '$',
    '|',
    '_',
    '/',
    '(a|b.*)',
    '(^a|)',
  )
  const patterns = fc.array(piece, { minLength: 1, maxLength: 4 }).map((all) => all.join(''))
  const property = fc.property(patterns, fc.constantFrom(...vhosts), (pattern, home) => {
    try {
      scopesOf(pattern)
    } catch (error) {
      fc.pre(!(error instanceof ApiError))
    }
    const entries = new Map(
      grants(home, pattern).acls.map((acl, id) => [`${id}`, { ...acl, id: `${id}` }]),
    )
    const authorizer = new Authorizer({
      internalTopics: catalog.internalTopics,
      entries: () => entries,
      superUsers: new Set(),
      allowIfNoneFound: false,
    })
    const ann = { principal: 'User:ann', host: '', listener: '' }
    const audit = { record() {}, isEnabledFor: () => false }
    const rights = new Rights({ authorizer: () => authorizer, audit })
    for (const name of kafkaTopics) {
      expect(authorizer.allows(ann, 'READ', 'TOPIC', name)).toBe(false)
      const adopted = { kind: 'queue', vhost: '/', name, topic: name, isAdopted: true } as const
      expect(rights.may(ann, 'read', adopted)).toBe(false)
    }
    for (const later of names.filter((name) => /^[\w.]+$/.test(name) && home === '/')) {
      expect(authorizer.allows(ann, 'READ', 'TOPIC', later)).toBe(false)
      expect(authorizer.allows(ann, 'READ', 'GROUP', later)).toBe(false)
    }
    for (const vhost of vhosts) {
      const matching = names.filter((name) => vhost === home && new RegExp(pattern).test(name))
      for (const kind of ['queue', 'exchange'] as const) {
        const allowed = names.filter((name) => rights.may(ann, 'read', { kind, vhost, name }))
        expect(matching).toEqual(expect.arrayContaining(allowed))
        if (pattern === '.*') expect(allowed).toEqual(matching)
      }
    }
  })
  await fc.assert(property, {
    numRuns: 500,
    examples: vhosts.map((vhost): [string, string] => ['.*', vhost]),
  })
})
