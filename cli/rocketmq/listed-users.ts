// Reads the users and policies of RocketMQ's ACL 2.0, as `mqadmin listUser` and `listAcl` print
// them. Its errors never quote the file, which has the passwords. Pure.

import { UsageError } from '../errors.ts'

export interface ListedUser {
  readonly name: string
  /** Null if the listing hides it. */
  readonly password: string | null
  readonly isSuper: boolean
  readonly isEnabled: boolean
}

export interface Policy {
  readonly user: string
  /** It counts only where no custom policy matches. */
  readonly isDefault: boolean
  /** Such as `Topic:orders`, `Group:shop-*` or `*`. */
  readonly resource: string
  /** In lower case. */
  readonly actions: readonly string[]
  /** Empty for all addresses. */
  readonly addresses: readonly string[]
  readonly allows: boolean
}

export interface Listing {
  readonly users: readonly ListedUser[]
  readonly policies: readonly Policy[]
}

const userHeading = /^\s*#UserName\s/m
const policyHeading = /^\s*#Subject\s/m
/** Two spaces end a column, so a password may have single ones. */
const userLine =
  /^(\S+)(?:(?:\s{2,}|\t)(.*?))?(?:\s{2,}|\t)(super|normal)\s+(enable|disable|null)$/i
const policyLine =
  /^User:(\S+)\s+(custom|default)\s+(\S+)\s+\[([\w, ]*)\]\s+(?:null|\[([^\]]*)\])\s+(allow|deny)$/i
/** What mqadmin and Java print around the tables, and a subject without policies. */
const noise =
  /^(|#.*|get \w+ from \S+ success\.|RocketMQLog:WARN .*|OpenJDK .*|Picked up .*|User:\S+)$/

export const isListing = (text: string) => userHeading.test(text) || policyHeading.test(text)

export function readListing(text: string): Listing {
  const [users, policies] = [[] as ListedUser[], [] as Policy[]]
  const listOf = (list = '') => list.split(',').flatMap((one) => one.trim() || [])
  for (const [index, whole] of text.split(/\r\n?|\n/).entries()) {
    const line = whole.trim()
    const [, user, type, resource, actions, addresses, decision] = policyLine.exec(line) ?? []
    const [, name, password = '', kind, status] = userLine.exec(line) ?? []
    if (user !== undefined && resource !== undefined) {
      const [isDefault, allows] = [/^default$/i.test(type ?? ''), /^allow$/i.test(decision ?? '')]
      const lists = { actions: listOf(actions?.toLowerCase()), addresses: listOf(addresses) }
      policies.push({ user, isDefault, resource, ...lists, allows })
    } else if (name !== undefined && !name.startsWith('#')) {
      const [isSuper, isEnabled] = [/^super$/i.test(kind ?? ''), !/^disable$/i.test(status ?? '')]
      const isHidden = /^(|null|.{0,4}\*{3,}.{0,4})$/.test(password)
      users.push({ name, password: isHidden ? null : password, isSuper, isEnabled })
    } else if (!noise.test(line)) {
      // It may be a denial.
      throw new UsageError(`line ${index + 1} is not a line of mqadmin's listUser or listAcl`)
    }
  }
  if (users.length === 0)
    throw new UsageError("it has no users: add the output of mqadmin's listUser")
  return { users, policies }
}
