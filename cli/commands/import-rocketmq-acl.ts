// The users of `samsa import --rocketmq-acl`: those of a plain_acl.yml or of ACL 2.0 become users
// with access keys and ACLs. It only adds.

import { topicNameOf } from '@samsa/broker/features/rocketmq/messages/names'
import { importAccessKey } from '@samsa/kafka-client/access/access-keys'
import { type Acl, addAcls, listAcls } from '@samsa/kafka-client/access/acls'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import { granteesOfAccounts } from '../rocketmq/acls.ts'
import { foreignTopics, openedBy } from '../rocketmq/foreign-topics.ts'
import { type Grantee, withRetriesClosed } from '../rocketmq/grantee.ts'
import { isListing, readListing } from '../rocketmq/listed-users.ts'
import { readPlainAcl } from '../rocketmq/plain-acl.ts'
import { granteesOf } from '../rocketmq/policies.ts'
import { textOf } from './acl-list.ts'
import { aclsPerRequestMax, type Item, leftOut } from './import-report.ts'

interface Users {
  readonly grantees: readonly Grantee[]
  /** The topics that the file names, by their names in the cluster. */
  readonly named: readonly string[]
  readonly hasAddresses: boolean
}

interface Options extends Pick<Users, 'named'> {
  readonly unrestrictedUsers: boolean
  readonly execute: boolean
}

const byAddress = 'clients at these addresses need keys, too'

export function readUsers(text: string): Users {
  if (isListing(text)) {
    const grantees = granteesOf(readListing(text))
    const literal = grantees
      .flatMap(({ acls }) => acls)
      .filter(
        ({ resourceType, patternType }) => resourceType === 'topic' && patternType === 'literal',
      )
    return { grantees, named: literal.map(({ resourceName }) => resourceName), hasAddresses: false }
  }
  const { accounts, hasAddresses } = readPlainAcl(text)
  const named = accounts.flatMap(({ permissions }) =>
    permissions.map(({ name }) => topicNameOf(name)),
  )
  return { grantees: granteesOfAccounts(accounts), named, hasAddresses }
}

export async function importUsers(
  cluster: Cluster,
  users: Users,
  options: Options,
): Promise<Item[]> {
  const { execute, unrestrictedUsers } = options
  const items: Item[] = []
  const named = new Set([...users.named, ...options.named])
  const foreign = unrestrictedUsers ? [] : await foreignTopics(cluster, named)
  for (const grantee of users.grantees) {
    const { user, secretKey } = grantee
    const opened = openedBy(grantee, foreign)
    const why = `its rights would open ${opened}, which is not RocketMQ's`
    const obstacle =
      grantee.obstacle ?? (opened && `${why}: list its topics, or add --unrestricted-users`)
    if (obstacle) {
      items.push(leftOut('user', user, obstacle))
      continue
    }
    const result = await importAccessKey(cluster, { user, secretKey, unrestrictedUsers, execute })
    items.push({ kind: 'user', name: user, ...result })
    if (result.outcome === 'left out') continue
    for (const item of await importAcls(cluster, grantee, execute)) items.push(item)
    for (const option of grantee.options) items.push(leftOut('option', option, byAddress))
  }
  if (users.hasAddresses) items.push(leftOut('option', 'globalWhiteRemoteAddresses', byAddress))
  return items
}

async function importAcls(cluster: Cluster, grantee: Grantee, execute: boolean): Promise<Item[]> {
  const { user, remarks } = grantee
  const principal = `User:${user}`
  const known = await knownAcls(cluster, principal)
  if (known === null) return [leftOut('acl', principal, 'the cluster has no authorizer')]
  const acls = [
    ...new Map(withRetriesClosed(grantee.acls).map((acl) => [textOf(acl), acl])).values(),
  ]
  const [present, desired] = [new Set(known.map(textOf)), new Set(acls.map(textOf))]
  const added = acls.filter((acl) => !present.has(textOf(acl)))
  if (added.length > 0 && known.some((acl) => !desired.has(textOf(acl)))) {
    return [leftOut('acl', principal, 'the user has other ACLs, which stay')]
  }
  // Denials first: an import that is cut off must not have allowed too much.
  added.sort((a, b) => Number(a.permission === 'allow') - Number(b.permission === 'allow'))
  for (let at = 0; at < (execute ? added.length : 0); at += aclsPerRequestMax) {
    await addAcls(cluster, added.slice(at, at + aclsPerRequestMax))
  }
  const item = (name: string, outcome: Item['outcome'], remark: string | null = null) =>
    ({ kind: 'acl', name, outcome, remark }) as const
  return [
    ...Array.from(desired, (name) => item(name, present.has(name) ? 'exists' : 'new')),
    ...remarks.map((remark) => item(principal, 'note', remark)),
  ]
}

/** Null without an authorizer. */
async function knownAcls(cluster: Cluster, principal: string): Promise<Acl[] | null> {
  try {
    return await listAcls(cluster, { principal })
  } catch (error) {
    if (error instanceof KafkaError && error.kafkaError === 'SECURITY_DISABLED') return null
    throw error
  }
}
