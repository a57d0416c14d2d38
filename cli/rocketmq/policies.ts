// The users of RocketMQ's ACL 2.0 with their policies as ACLs. There the most specific policy
// decides; here any denial does. Where ACLs cannot say the same, they allow less. Pure.

import {
  deadLetterPrefix,
  retryPrefix,
  topicNameOf,
} from '@samsa/broker/features/rocketmq/messages/names'
import type { Acl, AclOperation } from '@samsa/kafka-client/access/acls'
import { aclHostProblem } from '@samsa/proto/acl-hosts'
import { covers, type Grantee, type Names } from './grantee.ts'
import type { ListedUser, Listing, Policy } from './listed-users.ts'

const types = ['topic', 'group'] as const
type Type = (typeof types)[number]

const operationsByAction: Readonly<Record<Type, ReadonlyMap<string, readonly AclOperation[]>>> = {
  topic: new Map([
    ['pub', ['Write']],
    ['sub', ['Read']],
    ['get', ['Describe', 'DescribeConfigs']],
    // RocketMQ changes a topic or a group by the request that creates it.
    ['create', ['Create', 'Alter', 'AlterConfigs']],
    ['delete', ['Delete']],
  ]),
  group: new Map([
    ['sub', ['Read']],
    ['get', ['Describe', 'DescribeConfigs']],
    ['create', ['AlterConfigs']],
    ['delete', ['Delete']],
  ]),
}
const carriedActions = new Set(['all', ...operationsByAction.topic.keys()])

/** A policy for one type of resource, in the cluster's names. */
interface Rule extends Names {
  readonly policy: Policy
  readonly type: Type
  readonly hosts: readonly string[]
  /** The rule with the higher one decides. */
  readonly rank: number
}

export function granteesOf({ users, policies }: Listing): Grantee[] {
  const byUser = Map.groupBy(policies, ({ user }) => user)
  const byName = Map.groupBy(users, ({ name }) => name)
  return [...new Set([...byName.keys(), ...byUser.keys()])].map((user) => {
    const rows = byName.get(user) ?? []
    const secretKey = rows.find(({ password }) => password !== null)?.password ?? ''
    const obstacle = obstacleTo(rows, secretKey)
    const granted = rows[0]?.isSuper ? everything(user) : converted(user, byUser.get(user) ?? [])
    return { user, secretKey, obstacle, options: [], ...granted }
  })
}

function obstacleTo(rows: readonly ListedUser[], secretKey: string): string | null {
  if (rows.some(({ isEnabled }) => !isEnabled)) return 'it is disabled in RocketMQ'
  if (secretKey === '') return "the file lacks its password: add the output of mqadmin's listUser"
  const differs = ({ password, isSuper }: ListedUser) =>
    (password ?? secretKey) !== secretKey || isSuper !== rows[0]?.isSuper
  return rows.some(differs) ? 'the file has it twice, with another password or type' : null
}

function everything(user: string): Pick<Grantee, 'acls' | 'remarks'> {
  const all = { resourceName: '*', patternType: 'literal', host: '*', operation: 'All' } as const
  const principal = `User:${user}`
  return {
    acls: types.map((resourceType) => ({ ...all, resourceType, principal, permission: 'allow' })),
    remarks: ['as a super user it gets all topics and groups, but no right on the cluster'],
  }
}

function converted(user: string, policies: readonly Policy[]): Pick<Grantee, 'acls' | 'remarks'> {
  const [acls, remarks] = [[] as Acl[], new Set<string>()]
  const rules = policies.flatMap((policy) => rulesOf(policy, remarks))
  for (const type of types) {
    const byAction = new Map<string, Rule[]>()
    for (const action of operationsByAction[type].keys()) {
      const hasAction = ({ policy }: Rule) =>
        ['all', action].some((one) => policy.actions.includes(one))
      const own = rules.filter((rule) => rule.type === type && hasAction(rule))
      byAction.set(action, deciding(own, remarks))
    }
    for (const [action, operations] of operationsByAction[type]) {
      for (const rule of byAction.get(action) ?? []) {
        const { resourceName, patternType, hosts, policy } = rule
        const permission = policy.allows ? 'allow' : 'deny'
        const acl = { resourceType: type, resourceName, patternType, permission } as const
        for (const operation of operations) {
          if (operation === 'Describe' && !policy.allows && !mustHide(rule, byAction, remarks))
            continue
          for (const host of hosts)
            acls.push({ ...acl, principal: `User:${user}`, host, operation })
        }
      }
    }
  }
  return { acls, remarks: [...remarks] }
}

const meet = (a: Rule, b: Rule) => covers(a, b) || covers(b, a)

/**
 * Whether a denial of Get denies Describe. Unlike in RocketMQ, that takes the routes and offsets
 * from producers and consumers, so it is left out where it would hide nothing else.
 */
function mustHide(
  denial: Rule,
  byAction: ReadonlyMap<string, readonly Rule[]>,
  remarks: Set<string>,
): boolean {
  const allowing = (rules: readonly Rule[] = []) =>
    rules.filter((one) => one.policy.allows && meet(one, denial))
  const hindered = ['pub', 'sub'].flatMap((action) => {
    const rules = byAction.get(action) ?? []
    const denials = rules.filter(({ policy, hosts }) => !policy.allows && hosts[0] === '*')
    const isDenied = (rule: Rule) => denials.some((one) => covers(one, rule) || covers(one, denial))
    return allowing(rules).filter((rule) => !isDenied(rule))
  })
  if (hindered.length === 0) return true
  const isIncluded = hindered.some((one) => one.hosts[0] === '*' && covers(one, denial))
  if (isIncluded || allowing(byAction.get('get')).length === 0) return false
  for (const { policy } of hindered) remarks.add(limitText(denial.policy, policy))
  return true
}

const limitText = (denial: Policy, limited: Policy) =>
  `the denial of ${denial.resource} also limits ${limited.resource} here`

/** Of the rules for one action, those that become ACLs. */
function deciding(rules: readonly Rule[], remarks: Set<string>): Rule[] {
  const isAbove = (a: Rule, b: Rule) => a.rank > b.rank || (a.rank === b.rank && !a.policy.allows)
  const [allowing, denying] = [true, false].map((allows) =>
    rules.filter(({ policy }) => policy.allows === allows),
  ) as [Rule[], Rule[]]
  const isVoid = (rule: Rule, others: readonly Rule[]) =>
    others.some((one) => isAbove(one, rule) && one.hosts[0] === '*' && covers(one, rule))
  const allows = allowing.filter((rule) => !isVoid(rule, denying))
  const denials = denying.filter((denial) => {
    const met = allows.filter((one) => meet(one, denial))
    const excepted = met.filter((one) => !isAbove(denial, one))
    // Nothing else allows these names, so they stay closed without a denial.
    if (excepted.length > 0 && excepted.length === met.length) return false
    if (isVoid(denial, allowing)) return false
    for (const { policy } of excepted) remarks.add(limitText(denial.policy, policy))
    return true
  })
  return [...allows, ...denials]
}

function rulesOf(policy: Policy, remarks: Set<string>): Rule[] {
  const { resource, allows, actions, isDefault } = policy
  const [, given = '', name = '*'] = /^(?:\*|(\w+):(.+))$/.exec(resource) ?? ['', 'unknown']
  const own = types.filter((type) => given === '' || given.toLowerCase() === type)
  // RocketMQ's names have no dots, and the right to a group covers its retries.
  if (own.length === 0 || name.includes('.') || name.startsWith(retryPrefix)) {
    remarks.add(`its policy for ${resource} is not carried over`)
    return []
  }
  if (given === '' && allows) remarks.add('its policy for * gives no right on the cluster')
  for (const action of actions) {
    if (!carriedActions.has(action)) remarks.add(`the action ${action} is not carried over`)
  }
  const prefix = name.endsWith('*') ? name.slice(0, name.indexOf('*')) : null
  const detail = given === '' ? 0 : 1 + Math.min(prefix?.length ?? Number.POSITIVE_INFINITY, 1_000)
  const common = { policy, hosts: hostsOf(policy, remarks), rank: (isDefault ? 0 : 2_000) + detail }
  return own.flatMap((type): Rule[] => {
    const names = namesOf(prefix, type === 'topic' ? topicNameOf : String, name)
    if (type === 'group' || !prefix) return [{ ...common, type, ...names }]
    // The dead letters begin with other characters here than there.
    const letters = namesOf(deadLetterPrefix, topicNameOf, '')
    const [did, does] = [deadLetterPrefix.startsWith(prefix), covers(names, letters)]
    const rule = { ...common, type, ...names }
    if (did && !does) return [rule, { ...rule, ...letters }]
    if (did || !does) return [rule]
    remarks.add(`its policy for ${resource} would cover the dead letters here, so all are denied`)
    if (!allows) return [rule]
    return [rule, { ...rule, ...letters, policy: { ...policy, allows: false } }]
  })
}

function namesOf(prefix: string | null, nameOf: (name: string) => string, name: string): Names {
  if (prefix === '') return { patternType: 'literal', resourceName: '*' }
  return {
    patternType: prefix === null ? 'literal' : 'prefixed',
    resourceName: nameOf(prefix ?? name),
  }
}

function hostsOf({ addresses, allows, resource }: Policy, remarks: Set<string>): string[] {
  if (addresses.length === 0) return ['*']
  const unknown = addresses.filter((address) => address === '*' || aclHostProblem(address) !== null)
  for (const address of unknown) {
    const result = allows ? 'is not carried over' : 'applies to all addresses'
    remarks.add(`its policy for ${resource} from ${address} ${result}: that is no IP address`)
  }
  if (unknown.length > 0 && !allows) return ['*']
  return addresses.filter((address) => !unknown.includes(address))
}
