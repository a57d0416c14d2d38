// `ssl.principal.mapping.rules` (KIP-371): maps the name in a client's certificate to a user. Pure.
// The first rule whose pattern matches the whole name applies; DEFAULT keeps the name.

import { fromJava } from './java-pattern.ts'
import { ConfigError } from './value.ts'

type Rule = (name: string) => string | null

const ruleForm =
  /\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:[,\n]|$)/y

/** Throws a ConfigError for invalid rules. */
export class PrincipalRules {
  readonly #rules: readonly Rule[]
  readonly #text: string

  constructor(text: string) {
    this.#text = text
    this.#rules = parse(text)
  }

  /** The user's name. Throws if no rule matches: the connection must be refused. */
  userOf(distinguishedName: string): string {
    for (const rule of this.#rules) {
      const user = rule(distinguishedName)
      if (user !== null) return user
    }
    throw new Error(
      `no rule of ssl.principal.mapping.rules=${this.#text} takes ${distinguishedName}`,
    )
  }
}

function parse(text: string): Rule[] {
  const rules: Rule[] = []
  ruleForm.lastIndex = 0
  while (ruleForm.lastIndex < text.length) {
    const match = ruleForm.exec(text)
    if (match === null) {
      throw new ConfigError(
        `ssl.principal.mapping.rules=${text}: expected DEFAULT or RULE:pattern/replacement/[LU]`,
      )
    }
    const [, isDefault, pattern = '', replacement = '', letterCase = ''] = match
    rules.push(isDefault === undefined ? mapping(pattern, replacement, letterCase) : asItIs)
  }
  return rules.length === 0 ? [asItIs] : rules
}

const asItIs: Rule = (name) => name

function mapping(pattern: string, replacement: string, letterCase: string): Rule {
  try {
    const source = fromJava(pattern)
    const whole = new RegExp(`^(?:${source})$`, 'u')
    const each = new RegExp(source, 'gu')
    const template = templateOf(replacement, source)
    return (name) => {
      if (!whole.test(name)) return null
      // Kafka replaces every match, so `.*` has a second, empty one.
      const user = name.replace(each, template)
      if (letterCase === 'L') return user.toLowerCase()
      return letterCase === 'U' ? user.toUpperCase() : user
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error
    const rule = `RULE:${pattern}/${replacement}/`
    throw new ConfigError(`ssl.principal.mapping.rules has ${rule}: ${error.message}`)
  }
}

/**
 * Java's replacement in JavaScript's notation. A reference that Java could not follow is refused:
 * as text, it would give all certificates one user.
 */
function templateOf(replacement: string, source: string): string {
  const empty = new RegExp(`${source}|`, 'u').exec('')
  const groupCount = (empty?.length ?? 1) - 1
  return replacement.replace(/\\(.)|\$(?:\{([^}]*)\}|(\d+)|(.?))/gsu, (whole, ...parts) => {
    const [escaped, name, digits, other] = parts as (string | undefined)[]
    if (escaped !== undefined) return escaped === '$' ? '$$' : escaped
    if (other === '') return '$$'
    if (name !== undefined && name in (empty?.groups ?? {})) return `$<${name}>`
    if (digits !== undefined && (groupCount > 0 || digits.startsWith('0'))) {
      return reference(digits, groupCount)
    }
    throw new SyntaxError(`${whole} names no group of the pattern; write \\$ for a dollar sign`)
  })
}

/** As many digits as name a group count; the rest is text, and so is all if none does. */
function reference(digits: string, groupCount: number): string {
  for (let length = digits.length; length > 0; length--) {
    const group = Number(digits.slice(0, length))
    if (group > groupCount) continue
    return (group === 0 ? '$&' : `$${String(group).padStart(2, '0')}`) + digits.slice(length)
  }
  return `$$${digits}`
}
