// The permissions of an account of RocketMQ's as ACLs. There a listed name replaces the default;
// here it needs a denial of what only the default allows. Pure.

import { groupOfRetries, topicNameOf } from '@samsa/broker/features/rocketmq/messages/names'
import type { Acl, AclOperation } from '@samsa/kafka-client/access/acls'
import type { Grantee } from './grantee.ts'
import type { Account, Permission } from './plain-acl.ts'

type Type = Permission['type']

const operationsByText = new Map<string, readonly AclOperation[]>([
  ['PUB', ['Write']],
  ['SUB', ['Read']],
  ['PUB|SUB', ['Write', 'Read']],
  ['SUB|PUB', ['Write', 'Read']],
  ['DENY', []],
  ['', []],
])
const ofAdmins: Readonly<Record<Type, readonly AclOperation[]>> = {
  topic: ['Create', 'Delete', 'Alter', 'AlterConfigs'],
  group: ['Delete'],
}
const types = ['topic', 'group'] as const

export function granteesOfAccounts(accounts: readonly Account[]): Grantee[] {
  const seen = new Set<string>()
  return accounts.map((account) => {
    const { accessKey: user, secretKey, hasAddresses } = account
    const obstacle = seen.has(user) ? 'only the first account of this name counts' : null
    seen.add(user)
    const options = hasAddresses ? [`${user}: whiteRemoteAddress`] : []
    return { user, secretKey, obstacle, options, ...convertAccount(account) }
  })
}

function convertAccount(account: Account): { acls: Acl[]; remarks: string[] } {
  const [acls, remarks] = [[] as Acl[], new Set<string>()]
  const principal = `User:${account.accessKey}`
  const add = (
    permission: Acl['permission'],
    type: Type,
    name: string,
    operation: AclOperation,
  ) => {
    const resource = { resourceType: type, resourceName: name, patternType: 'literal' } as const
    acls.push({ ...resource, principal, host: '*', operation, permission })
    if (name === '*') remarks.add(`its rights to all ${type}s also cover those of other protocols`)
  }
  const operationsOf = (type: Type, text: string) => {
    if (!operationsByText.has(text)) remarks.add(`as in RocketMQ, '${text}' means DENY`)
    return (operationsByText.get(text) ?? []).filter((one) => type === 'topic' || one === 'Read')
  }
  const listed = { topic: new Map<string, string>(), group: new Map<string, string>() }
  for (const { type, name, text } of account.permissions) {
    const group = type === 'group' ? name : groupOfRetries(name)
    if ((group ?? name) === '*') remarks.add("as in RocketMQ, the name '*' matches nothing")
    else if (group === null) listed.topic.set(topicNameOf(name), text)
    else listed.group.set(group, text)
  }
  for (const type of types) {
    if (account.isAdmin && account.permissions.length === 0) {
      add('allow', type, '*', 'All')
      continue
    }
    const usual = operationsOf(type, account.defaults[type])
    for (const one of [...usual, ...(account.isAdmin ? ofAdmins[type] : [])]) {
      add('allow', type, '*', one)
    }
    for (const [name, text] of listed[type]) {
      const own = operationsOf(type, text)
      for (const one of own) if (!usual.includes(one)) add('allow', type, name, one)
      for (const one of usual) if (!own.includes(one)) add('deny', type, name, one)
    }
  }
  return { acls, remarks: [...remarks] }
}
