// `samsa import --rocketmq-acl`: brings the accounts of a plain_acl.yml into a running cluster, as
// users with access keys and their ACLs. It only adds, and lists what it leaves out.

import { readFileSync } from 'node:fs'
import { importAccessKey } from '@samsa/kafka-client/access-keys'
import { type Acl, addAcls, listAcls } from '@samsa/kafka-client/acls'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { KafkaError } from '@samsa/kafka-client/errors'
import type { Io } from '../command/io.ts'
import { UsageError } from '../errors.ts'
import { note } from '../format/print.ts'
import { convertAccount } from '../rocketmq/acls.ts'
import { foreignTopics, getsAllTopics } from '../rocketmq/foreign-topics.ts'
import { type Account, type PlainAcl, readPlainAcl } from '../rocketmq/plain-acl.ts'
import { textOf } from './acl-list.ts'
import { aclsPerRequestMax, type Item, leftOut, report } from './import-report.ts'

interface Options {
  readonly file: string
  readonly unrestrictedUsers: boolean
  readonly execute: boolean
}

const byAddress = 'clients at these addresses need keys, too'

export async function importRocketMqAcl(cluster: Cluster, options: Options, io: Io): Promise<void> {
  const { execute, unrestrictedUsers } = options
  const { accounts, hasAddresses } = read(options.file)
  const items: Item[] = []
  const seen = new Set<string>()
  const [foreign] = unrestrictedUsers ? [] : await foreignTopics(cluster, accounts)
  for (const account of accounts) {
    const { accessKey: user, secretKey } = account
    if (seen.has(user)) {
      items.push(leftOut('user', user, 'only the first account of this name counts'))
      continue
    }
    seen.add(user)
    if (foreign !== undefined && getsAllTopics(account)) {
      const why = `its right to all topics would open ${foreign}, which is not RocketMQ's`
      items.push(leftOut('user', user, `${why}: list its topics, or add --unrestricted-users`))
      continue
    }
    const result = await importAccessKey(cluster, { user, secretKey, unrestrictedUsers, execute })
    items.push({ kind: 'user', name: user, ...result })
    if (result.outcome === 'left out') continue
    for (const item of await importAcls(cluster, account, execute)) items.push(item)
    if (account.hasAddresses)
      items.push(leftOut('option', `${user}: whiteRemoteAddress`, byAddress))
  }
  if (hasAddresses) items.push(leftOut('option', 'globalWhiteRemoteAddresses', byAddress))
  await report(io, items)
  await note(io, execute ? 'imported' : 'nothing was changed; --execute imports this')
}

function read(file: string): PlainAcl {
  try {
    return readPlainAcl(readFileSync(file))
  } catch (error) {
    throw new UsageError(`cannot read ${file}: ${(error as Error).message}`)
  }
}

async function importAcls(cluster: Cluster, account: Account, execute: boolean): Promise<Item[]> {
  const principal = `User:${account.accessKey}`
  const known = await knownAcls(cluster, principal)
  if (known === null) return [leftOut('acl', principal, 'the cluster has no authorizer')]
  const { acls, remarks } = convertAccount(account)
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
