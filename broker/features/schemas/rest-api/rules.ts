// Checks rules before they are stored. Clients run them, and one that cannot read a rule fails on
// every record of the schema. The types of rules are the clients' own, so any is taken. Pure.

import { ruleLists } from '@samsa/proto/schema/rule-lists'
import { refuse } from '../errors.ts'
import type { RuleSet } from '../types.ts'

type Rule = Readonly<Record<string, unknown>>

const ruleName = /^[\p{L}_][\p{L}\p{Nd}_-]{0,255}$/u
const kinds = ['TRANSFORM', 'CONDITION']
const environments = ['ALL', 'CLIENT', 'GATEWAY', 'SERVER', 'NONE']

export function checkRules(ruleSet: RuleSet = {}): void {
  const names = new Set<unknown>()
  for (const [list, modes] of Object.entries(ruleLists)) {
    const rules = ruleSet[list] ?? []
    if (!Array.isArray(rules)) invalid(`${list} must be a list`)
    for (const [at, rule] of (rules as Rule[]).entries()) {
      const need = names.has(rule.name) ? 'a name that no other rule has' : needOf(rule, modes)
      if (need !== undefined) invalid(`${list}[${at}] needs ${need}`)
      names.add(rule.name)
    }
  }
  for (const name of ['enableAt', 'enableOnlyAt']) {
    if (isAmong(environments, ruleSet[name] ?? 'ALL')) continue
    invalid(`${name} must be one of ${environments.join(', ')}`)
  }
}

/** What the rule lacks, if anything. */
function needOf(rule: Rule, modes: readonly string[]): string | undefined {
  const { name, type, kind = 'TRANSFORM', mode = 'WRITEREAD', tags = [], params = {} } = rule
  if (!isText(name) || !ruleName.test(name)) {
    return 'a name of at most 256 letters, digits, _ and -, which begins with a letter or _'
  }
  if (!isText(type)) return 'a type, such as CEL'
  if (!isAmong(kinds, kind)) return `the kind ${kinds.join(' or ')}`
  if (!isAmong(modes, mode)) return `one of the modes ${modes.join(', ')}`
  const other = ['doc', 'expr', 'onSuccess', 'onFailure'].find((key) => !isText(rule[key] ?? ''))
  if (other !== undefined) return `${other} as a string`
  if (!Array.isArray(tags) || !tags.every(isText)) return 'tags as a list of strings'
  const isMap = params instanceof Object && !Array.isArray(params)
  if (!isMap || Object.values(params).some((one) => typeof one === 'object')) {
    return 'params as an object of strings'
  }
  const hasTwoActions = [rule.onSuccess, rule.onFailure].some(
    (one) => isText(one) && one.includes(','),
  )
  if (hasTwoActions && !isAmong(['WRITEREAD', 'UPDOWN'], mode)) {
    return 'single actions, or the mode WRITEREAD or UPDOWN'
  }
  return undefined
}

function isText(value: unknown): value is string {
  return typeof value === 'string'
}

function isAmong(valid: readonly unknown[], value: unknown): boolean {
  return valid.includes(value)
}

function invalid(problem: string): never {
  refuse('invalidRuleSet', `Invalid rule set: ${problem}.`)
}
