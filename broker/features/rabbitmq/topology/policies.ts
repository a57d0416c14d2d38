// Policies: their checks, and the one that wins for a queue or an exchange. Patterns are RE2's, so
// that they match in linear time. Pure.

import { RE2JS, RE2JSException } from 're2js'
import { preconditionFailed } from '../errors.ts'
import { checkArguments, policyRules, streamKeys } from './arguments.ts'
import { checkText } from './declarations.ts'
import { patternSizeMax } from './limits.ts'
import type { Exchange, Policy, PolicyDeclaration, Queue } from './model.ts'

const scopes = ['all', 'exchanges', 'queues', 'classic_queues', 'quorum_queues', 'streams']

/** Operator policies are stored like others, under names with this prefix. */
export const operatorPrefix = 'amq.operator:'

/** A queue has at most one policy in each role. */
export type PolicyRole = 'policy' | 'operatorPolicy'

export function isOperatorPolicy(name: string): boolean {
  return name.startsWith(operatorPrefix)
}

export function roleOf(name: string): PolicyRole {
  return isOperatorPolicy(name) ? 'operatorPolicy' : 'policy'
}

/** As in RabbitMQ, a type of queue passes over a whole policy that has one of these keys. */
const foreignKeys: Record<Queue['type'], readonly string[]> = {
  classic: [
    'delivery-limit',
    'dead-letter-strategy',
    'max-in-memory-length',
    'max-in-memory-bytes',
    ...streamKeys,
  ],
  quorum: ['queue-mode', 'queue-master-locator', ...streamKeys],
  stream: [
    'dead-letter-exchange',
    'dead-letter-routing-key',
    'dead-letter-strategy',
    'delivery-limit',
    'expires',
    'max-in-memory-bytes',
    'max-in-memory-length',
    'max-length',
    'message-ttl',
    'overflow',
    'queue-master-locator',
    'queue-mode',
  ],
}

export function checkPolicy({ name, pattern, applyTo, priority, definition }: PolicyDeclaration) {
  const refusal = (why: string) => preconditionFailed(`invalid policy '${name}': ${why}`)
  checkText('name', name)
  if (name === '' || definition.size === 0) throw refusal('it needs a name and a definition')
  if (!scopes.includes(applyTo)) throw refusal(`apply-to must be ${scopes.join(' or ')}`)
  if (priority !== (priority | 0)) throw refusal('the priority must be an integer of 32 bits')
  checkArguments(definition, policyRules, `policy '${name}'`)
  const unknown = [...definition.keys()].filter((key) => !policyRules.has(key))
  if (unknown.length > 0) throw refusal(`not supported: ${unknown.join(', ')}`)
  const problem = patternProblem(pattern)
  if (problem === null) return
  const fix = problem === tooLarge ? ': divide it among several policies' : ''
  throw refusal(`the pattern ${problem}${fix}`)
}

const tooLarge = 'is too large'

/** Null if `matcherOf` takes it. */
export function patternProblem(pattern: string): string | null {
  try {
    const isLarge = (part: RE2JS | null) => part !== null && part.programSize() > patternSizeMax
    const fits = pattern.length <= patternSizeMax && !compiled(pattern.toWellFormed()).some(isLarge)
    return fits ? null : tooLarge
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error
    return `must have the syntax of RE2: ${error.message}`
  }
}

/** RE2 cannot look ahead, but `^(?!amq\.).*` is a usual pattern: that form becomes two. */
function compiled(pattern: string): [included: RE2JS, excluded: RE2JS | null] {
  const [, excluded, rest] = /^\^\(\?!([^()]*)\)([^|]*)$/.exec(pattern) ?? []
  if (excluded === undefined) return [RE2JS.compile(pattern), null]
  return [RE2JS.compile(`^(?:${rest})`), RE2JS.compile(`^(?:${excluded})`)]
}

export function matcherOf(pattern: string): Policy['matches'] {
  const [regex, excluded] = compiled(pattern)
  return (name) => regex.matcher(name).find() && !excluded?.matcher(name).find()
}

/** Between equal priorities the name decides, so that all brokers agree. */
export function winnerFor(
  target: Queue | Exchange,
  policies: Iterable<Policy>,
  role: PolicyRole,
  holder: Policy | null = null,
): Policy | null {
  if (target.name === '') return null
  let best = holder
  for (const policy of policies) {
    const isBetter =
      best === null ||
      policy.priority > best.priority ||
      (policy.priority === best.priority && policy.name < best.name)
    if (isBetter && roleOf(policy.name) === role && applies(policy, target)) best = policy
  }
  return best
}

function applies({ applyTo, definition, matches }: Policy, target: Queue | Exchange): boolean {
  const { kind, name, type } = target
  if (!['all', `${kind}s`, type === 'stream' ? 'streams' : `${type}_${kind}s`].includes(applyTo))
    return false
  const isForeign = kind === 'queue' && foreignKeys[type].some((key) => definition.has(key))
  return !isForeign && matches(name)
}

/**
 * Returns the search for winners once the policy `name` is changed; `all` are the policies then.
 * Only a target that had that policy is matched against all.
 */
export function winnersAfter(name: string, all: readonly Policy[]) {
  const changed = all.filter((policy) => policy.name === name)
  const role = roleOf(name)
  return (target: Queue | Exchange): Policy | null => {
    const holder = target.kind === 'queue' ? target[role] : target.policy
    return holder?.name === name
      ? winnerFor(target, all, role)
      : winnerFor(target, changed, role, holder)
  }
}
