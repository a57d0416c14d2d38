// The policies of ACL 2.0 as ACLs, beside a model of RocketMQ's rule that the most specific one
// decides. test/conformance/rocketmq/import.test.ts has RocketMQ itself.

import { topicNameOf } from '@samsa/broker/features/rocketmq/messages/names'
import type { Acl } from '@samsa/kafka-client/access/acls'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { type Policy, readListing } from '../../../../cli/rocketmq/listed-users.ts'
import { granteesOf } from '../../../../cli/rocketmq/policies.ts'

const user = { name: 'app', password: 'secret', isSuper: false, isEnabled: true }
const topics = ['a', 'ab', 'abc', 'b', 'eu%a', 'rest', '%DLQ%g']
const hosts = ['10.0.0.1', '10.0.0.5', '10.1.0.1']
const ranges: Record<string, string[]> = {
  '10.0.0.1': ['10.0.0.1'],
  '10.0.0.6/30': ['10.0.0.5'],
  '10.0.0.0/8': hosts,
}
const patterns = ['*', 'a*', 'ab*', 'eu%*', 'r*', '%*', '%DLQ%*', ...topics]
const policies = fc.uniqueArray(
  fc.record({
    user: fc.constant('app'),
    isDefault: fc.boolean(),
    resource: fc.constantFrom('*', ...patterns.map((one) => `Topic:${one}`)),
    actions: fc.subarray(['pub', 'sub', 'all'], { minLength: 1 }),
    addresses: fc.oneof(fc.constant([]), fc.subarray(Object.keys(ranges))),
    allows: fc.boolean(),
  }),
  { selector: ({ isDefault, resource }) => `${isDefault} ${resource}`, maxLength: 6 },
)

function rocketMqAllows(all: readonly Policy[], topic: string, host: string): boolean {
  const detailOf = ({ resource }: Policy) => {
    const name = resource.slice('Topic:'.length)
    if (resource === '*' || name === topic) return resource === '*' ? 0 : 99
    return name.endsWith('*') && topic.startsWith(name.slice(0, -1)) ? name.length : -1
  }
  const [first] = all
    .filter((one) => detailOf(one) >= 0 && one.actions.some((action) => action !== 'sub'))
    .filter(
      ({ addresses }) =>
        addresses.length === 0 || addresses.some((one) => ranges[one]?.includes(host)),
    )
    .sort((a, b) => Number(a.isDefault) - Number(b.isDefault) || detailOf(b) - detailOf(a))
  return first?.allows ?? false
}

function aclsAllow(acls: readonly Acl[], topic: string, host: string): boolean {
  const met = acls
    .filter(
      (acl) =>
        acl.resourceType === 'topic' &&
        acl.operation === 'Write' &&
        (acl.host === '*' || ranges[acl.host]?.includes(host)),
    )
    .filter(({ patternType, resourceName }) =>
      patternType === 'prefixed'
        ? topic.startsWith(resourceName)
        : ['*', topic].includes(resourceName),
    )
  return met.length > 0 && met.every(({ permission }) => permission === 'allow')
}

it('never allows more than RocketMQ, and says so where it allows less', async () => {
  const property = fc.property(policies, (all) => {
    const [grantee] = granteesOf({ users: [user], policies: all })
    const [acls, remarks] = [grantee?.acls ?? [], grantee?.remarks ?? []]
    const isNamed = remarks.some((one) => /also limits|dead letters/.test(one))
    for (const topic of topics) {
      for (const host of hosts) {
        const [there, here] = [
          rocketMqAllows(all, topic, host),
          aclsAllow(acls, topicNameOf(topic), host),
        ]
        if (here || !isNamed) expect(here, `${topic} from ${host}`).toBe(there)
      }
    }
  })
  await fc.assert(property, { numRuns: 2_000 })
})

it('leaves out users whom RocketMQ refuses, or whose password is not known', () => {
  const listing = readListing(`#UserName  #Password  #UserType  #UserStatus
fine              null                    Normal                  enable
fine              two words               Normal                  enable
off               secret                  Super                   disable
hidden            ******                  Normal                  enable
twice             one                     Normal                  enable
twice             two                     Normal                  enable
get user from 10.0.0.1:10911 success.
User:nobody       Custom      Topic:a    [Pub, Sub]    null    Allow`)
  expect(granteesOf(listing)).toMatchObject([
    { user: 'fine', secretKey: 'two words', obstacle: null },
    { user: 'off', obstacle: expect.stringContaining('disabled') },
    { user: 'hidden', obstacle: expect.stringContaining('lacks its password') },
    { user: 'twice', obstacle: expect.stringContaining('twice') },
    { user: 'nobody', obstacle: expect.stringContaining('lacks its password') },
  ])
})

it('refuses a line that may be a denial, and does not quote it', () => {
  const text = 'app  hidden  Normal  enable\nUser:app  Custom  Topic:a  [Pub]  null  Den'
  expect(() => readListing(text)).toThrow(/^line 2 is not a line of mqadmin's listUser or listAcl$/)
})

it.each([
  // Only the denial of Get is left, and it would hide the routes of the topics.
  [['Topic:* [All] Deny', 'Topic:shop-* [Pub] Allow'], [], false],
  [['Topic:* [Get] Deny', 'Topic:shop [Sub] Allow'], [], false],
  [['Group:* [All] Deny', 'Group:shop [Sub] Allow'], [], false],
  [['Topic:* [All] Allow', 'Topic:shop [Get] Deny'], [], false],
  [['Topic:* [All] Allow', 'Topic:shop [All] Deny'], ['shop'], false],
  [['Topic:* [Get] Allow', 'Topic:shop* [Get] Deny', 'Topic:other [Pub] Allow'], ['shop'], false],
  [['Topic:* [Get] Allow', 'Topic:shop* [Get] Deny', 'Topic:shop-a [Pub] Allow'], ['shop'], true],
])('with %j, denies Describe on %j', (rows, names, isNamed) => {
  const lines = rows.map((row) => `User:app Custom ${row.replace('] ', '] null ')}`)
  const listing = readListing(['app  secret  Normal  enable', ...lines].join('\n'))
  const [grantee] = granteesOf(listing)
  const [acls, remarks] = [grantee?.acls ?? [], grantee?.remarks ?? []]
  const denied = (wanted: string) =>
    acls.filter(({ permission, operation }) => permission === 'deny' && operation === wanted)
  expect(denied('Describe').map(({ resourceName }) => resourceName)).toEqual(names)
  expect(denied('DescribeConfigs')).toHaveLength(1)
  expect(remarks.join().includes('also limits Topic:shop-a')).toBe(isNamed)
})
