// What RabbitMQ keeps of a user, and ACLs cannot say. Each setting is a definition of its own, so
// that concurrent changes never undo each other. None grants anything: they limit, or are only
// shown. Pure.

import type { RecordOf } from '@samsa/controller/records/record'
import { defaultVhost } from '@samsa/controller/topology/definitions'
import { decodeTable } from '@samsa/proto/amqp/field-table'
import { tableFromJson, tableToJson } from '@samsa/proto/amqp/field-values'
import { RE2JS } from 're2js'
import { described, MessagingError } from '../errors.ts'
import { checkArguments } from './arguments.ts'
import type { Actor, Exchange } from './model.ts'
import { commonFields } from './new-records.ts'
import { matcherOf } from './policies.ts'

export const userLimitNames = ['max-connections', 'max-channels'] as const
export type UserLimit = (typeof userLimitNames)[number]

export type Patterns = Readonly<Record<'configure' | 'write' | 'read', string>>
export type KeyPatterns = Readonly<Record<'write' | 'read', string>>

export interface SettingValues {
  readonly tags: { readonly tags: readonly string[] }
  /** Its key is the limit's name. */
  readonly limit: { readonly value: number }
  /** A permission as it was written, and a digest of the rights that the user then had. */
  readonly wording: Patterns & { readonly rights: string }
  /** The user may not connect to the vhost. It stands for a deleted permission where no ACL does. */
  readonly ban: { readonly isBanned: true }
  /** Its key is an exchange. */
  readonly topicPermission: KeyPatterns
}
export type SettingKind = keyof SettingValues

export interface SettingKey<Kind extends SettingKind = SettingKind> {
  readonly kind: Kind
  readonly user: string
  /** What holds for all vhosts is stored in the default one. */
  readonly vhost?: string
  readonly key?: string
}

export type Setting<Kind extends SettingKind> = Required<SettingKey<Kind>> & {
  readonly value: SettingValues[Kind]
}

export function settingName({ kind, user, key = '' }: SettingKey): string {
  return JSON.stringify([kind, user, key])
}

export function settingRecord<Kind extends SettingKind>(
  settingKey: SettingKey<Kind>,
  value: SettingValues[Kind],
): RecordOf<'userSetting'> {
  const { kind, user, vhost = defaultVhost, key = '' } = settingKey
  const table = tableFromJson({ ...value })
  checkArguments(table, new Map(), `user '${user}'`)
  return {
    type: 'userSetting',
    ...commonFields(vhost, settingName(settingKey), table),
    kind,
    user,
    key,
  }
}

/** With RabbitMQ's variables. Their values are text, so that no name widens a pattern. */
export function keyPattern(pattern: string, { user, vhost }: { user: string; vhost: string }) {
  if (pattern === '') return '^$'
  const values = { username: user, vhost }
  return pattern.replace(/\{(username|vhost)\}/g, (_, name: keyof typeof values) =>
    RE2JS.quote(values[name]),
  )
}

type KeyMatchers = Readonly<Record<keyof KeyPatterns, (key: string) => boolean>>

/** Throws for a pattern that RE2 cannot read. */
export function keyMatchersOf(record: RecordOf<'userSetting'>): KeyMatchers | null {
  const json = tableToJson(decodeTable(record.arguments))
  if (record.kind !== 'topicPermission') return null
  const matcher = (pattern: unknown) => matcherOf(keyPattern(String(pattern), record))
  return { write: matcher(json.write), read: matcher(json.read) }
}

const idOf = (kind: string, vhost: string, key: string) => `${kind}:${vhost.length}:${vhost}${key}`

export class UserSettings {
  readonly #byUser = new Map<string, Map<string, Setting<SettingKind>>>()
  /** Apart, because every publish to a topic exchange looks here. By principal. */
  readonly #keyMatchers = new Map<string, Map<string, KeyMatchers>>()

  add(record: RecordOf<'userSetting'>): void {
    const { kind, user, vhost, key } = record
    const value = tableToJson(decodeTable(record.arguments))
    const setting = { kind, user, vhost, key, value } as Setting<SettingKind>
    setIn(this.#byUser, user, idOf(kind, vhost, key), setting)
    const matchers = keyMatchersOf(record)
    if (matchers) setIn(this.#keyMatchers, `User:${user}`, idOf(kind, vhost, key), matchers)
  }

  remove({ kind, user, vhost, key }: RecordOf<'userSetting'>): void {
    deleteIn(this.#byUser, user, idOf(kind, vhost, key))
    deleteIn(this.#keyMatchers, `User:${user}`, idOf(kind, vhost, key))
  }

  get<Kind extends SettingKind>(settingKey: SettingKey<Kind>): SettingValues[Kind] | undefined {
    const { kind, user, vhost = defaultVhost, key = '' } = settingKey
    const setting = this.#byUser.get(user)?.get(idOf(kind, vhost, key))
    return setting?.value as SettingValues[Kind] | undefined
  }

  /** Of one user, or of all. */
  all(user?: string): Setting<SettingKind>[] {
    const owners = user === undefined ? [...this.#byUser.values()] : [this.#byUser.get(user)]
    return owners.flatMap((settings) => [...(settings?.values() ?? [])])
  }

  ofKind<Kind extends SettingKind>(kind: Kind, user?: string): Setting<Kind>[] {
    return this.all(user).filter((one) => one.kind === kind) as Setting<Kind>[]
  }

  limit(principal: string, key: UserLimit): number | undefined {
    return this.get({ kind: 'limit', user: nameOf(principal), key })?.value
  }

  isBanned({ principal, vhost }: Pick<Actor, 'principal' | 'vhost'>): boolean {
    return this.get({ kind: 'ban', user: nameOf(principal), vhost }) !== undefined
  }

  /** Throws unless the user's topic permission for the exchange, if it has one, allows all keys. */
  checkKeys(actor: Actor, access: keyof KeyPatterns, exchange: Exchange, keys: readonly string[]) {
    if (exchange.type !== 'topic') return
    const own = this.#keyMatchers.get(actor.principal)
    const matches = own?.get(idOf('topicPermission', exchange.vhost, exchange.name))?.[access]
    const refused = matches && keys.find((key) => !matches(key))
    if (refused === undefined) return
    throw new MessagingError(
      'ACCESS_REFUSED',
      `${access} access to topic '${refused}' in ${described(exchange)} refused for user ` +
        `'${nameOf(actor.principal)}'`,
    )
  }
}

export function nameOf(principal: string): string {
  return principal.replace(/^User:/, '')
}

function setIn<Value>(all: Map<string, Map<string, Value>>, owner: string, id: string, one: Value) {
  all.set(owner, (all.get(owner) ?? new Map<string, Value>()).set(id, one))
}

function deleteIn(all: Map<string, Map<string, unknown>>, owner: string, id: string): void {
  const own = all.get(owner)
  if (own?.delete(id) && own.size === 0) all.delete(owner)
}
