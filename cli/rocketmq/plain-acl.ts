// Reads the accounts of RocketMQ's plain_acl.yml. Its errors never quote the file, which has the
// secret keys.

import { load, YAML11_SCHEMA, YAMLException } from 'js-yaml'
import { UsageError } from '../errors.ts'

export interface Account {
  readonly accessKey: string
  readonly secretKey: string
  readonly isAdmin: boolean
  readonly hasAddresses: boolean
  /** As written, such as `PUB|SUB`; empty if it is missing. */
  readonly defaults: Readonly<Record<'topic' | 'group', string>>
  /** In the order in which RocketMQ reads them: the last one for a name counts. */
  readonly permissions: readonly Permission[]
}

export interface Permission {
  readonly type: 'topic' | 'group'
  readonly name: string
  readonly text: string
}

export interface PlainAcl {
  readonly accounts: readonly Account[]
  readonly hasAddresses: boolean
}

/** Aliases can repeat a list for each account. */
const permissionsMax = 1_000_000
const accountFields: readonly string[] = [
  'accessKey',
  'secretKey',
  'whiteRemoteAddress',
  'admin',
  'defaultTopicPerm',
  'defaultGroupPerm',
  'topicPerms',
  'groupPerms',
]

export function readPlainAcl(text: string): PlainAcl {
  const { accounts, globalWhiteRemoteAddresses } = Object(yamlOf(text))
  if (!Array.isArray(accounts)) throw new UsageError("it has no list 'accounts'")
  let count = 0
  return {
    hasAddresses: listOf(globalWhiteRemoteAddresses, 'globalWhiteRemoteAddresses').length > 0,
    accounts: accounts.map((fields, index) => {
      const account = accountOf(Object(fields), `account ${index + 1}`)
      count += account.permissions.length
      if (count > permissionsMax) throw new UsageError(`it has over ${permissionsMax} permissions`)
      return account
    }),
  }
}

function yamlOf(text: string): unknown {
  try {
    // As RocketMQ does, for which 0123 is a number and `yes` is true.
    return load(text, { schema: YAML11_SCHEMA })
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error
    throw new UsageError(`it is not YAML${error.mark ? ` in line ${error.mark.line + 1}` : ''}`)
  }
}

function accountOf(fields: Record<string, unknown>, where: string): Account {
  // A misspelt list may hold the denials that limit a default.
  if (Object.keys(fields).some((name) => !accountFields.includes(name))) {
    throw new UsageError(`${where} has a field other than ${accountFields.join(', ')}`)
  }
  const text = (name: string) => textOf(fields[name] ?? '', `${name} of ${where}`)
  const [accessKey, secretKey] = [text('accessKey'), text('secretKey')]
  if (accessKey === '' || secretKey === '') {
    throw new UsageError(`${where} needs an accessKey and a secretKey`)
  }
  const admin = fields.admin ?? false
  if (![true, false, 'true', 'false'].some((one) => one === admin)) {
    throw new UsageError(`admin of ${where} must be true or false`)
  }
  const permissions = (type: Permission['type']) =>
    listOf(fields[`${type}Perms`], `${type}Perms of ${where}`).map((entry, index) => {
      const [, name, given] = /^([^=]+)=([^=]+)$/.exec(typeof entry === 'string' ? entry : '') ?? []
      if (name?.trim() && given) return { type, name: name.trim(), text: given.trim() }
      throw new UsageError(`entry ${index + 1} in ${type}Perms of ${where} is not NAME=PERMISSION`)
    })
  return {
    accessKey,
    secretKey,
    isAdmin: admin === true || admin === 'true',
    hasAddresses: Boolean(fields.whiteRemoteAddress),
    defaults: { topic: text('defaultTopicPerm').trim(), group: text('defaultGroupPerm').trim() },
    permissions: [...permissions('group'), ...permissions('topic')],
  }
}

function textOf(value: unknown, what: string): string {
  if (typeof value === 'string' || Number.isSafeInteger(value)) return String(value)
  throw new UsageError(`${what} is not read as text: put it in quotes`)
}

function listOf(value: unknown, what: string): readonly unknown[] {
  if (value === undefined || value === null || Array.isArray(value)) return value ?? []
  throw new UsageError(`${what} must be a list`)
}
