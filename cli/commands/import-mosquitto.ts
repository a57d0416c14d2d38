// `samsa import --mosquitto`: brings the users, ACLs and expiry of a mosquitto.conf into a running
// cluster, and prints the lines for its listeners. It only adds, and lists what it leaves out.

import { type Acl, addAcls, listAcls } from '@samsa/kafka-client/access/acls'
import type { Cluster } from '@samsa/kafka-client/cluster'
import { counted } from '@samsa/kafka-client/counted'
import { KafkaError } from '@samsa/kafka-client/errors'
import { importUsers } from '@samsa/kafka-client/mqtt'
import { changeConfigs, describeConfigs } from '@samsa/kafka-client/topics/configs'
import { filterOfResource } from '@samsa/proto/mqtt/acl-filters'
import type { Io } from '../command/io.ts'
import { CommandError, UsageError } from '../errors.ts'
import { note } from '../format/print.ts'
import { allNamesFor, anonymous, convertAcls, everyone, usersIn } from '../mosquitto/acls.ts'
import { type MosquittoFiles, readMosquitto } from '../mosquitto/files.ts'
import { type Settings, settingsOf } from '../mosquitto/settings.ts'
import { aclsPerRequestMax, type Item, leftOut, report } from './import-report.ts'

interface Options {
  readonly file: string
  readonly unrestrictedUsers: boolean
  readonly execute: boolean
}

const expiryConfig = 'samsa.mqtt.session.expiry.ms'
const heading = ['', "# For each broker's server.properties. Add to the lists that it has already."]

export async function importMosquitto(cluster: Cluster, options: Options, io: Io): Promise<void> {
  const { execute, unrestrictedUsers } = options
  const files = readMosquitto(options.file)
  // Refuses a bad file before anything is changed.
  convertAcls(files.acls ?? [], new Set())
  const known = await knownAcls(cluster)
  const authorization = unrestrictedUsers ? 'accepted' : known === null ? 'off' : 'on'
  const settings = settingsOf(files.config, authorization)
  const { users, strangers: unknownUsers } = usersOf(files, settings)
  const imported = await importUsers(cluster, { users, unrestrictedUsers, execute })
  const accepted = imported.filter(({ outcome }) => outcome === 'new' || outcome === 'exists')
  const rights = planAcls(files, settings, new Set(accepted.map(({ name }) => name)), known)
  const added = execute ? rights.added : []
  for (let at = 0; at < added.length; at += aclsPerRequestMax) {
    await addAcls(cluster, added.slice(at, at + aclsPerRequestMax))
  }
  const items = [
    ...imported.map((user): Item => ({ kind: 'user', ...user })),
    ...unknownUsers.map((name) => leftOut('user', name, 'it has ACLs, but no password')),
    ...rights.items,
    ...(await importExpiry(cluster, settings, options)),
    ...[...settings.leftOut].map(([name, remark]) => leftOut('option', name, remark)),
  ]
  const { properties } = settings
  await report(io, items, properties.length > 0 ? [...heading, ...properties] : [])
  const failed = items.filter(({ outcome }) => outcome === 'failed').length
  if (failed > 0) throw new CommandError(`${counted(failed, 'user')} failed: repeat the import`)
  await note(io, execute ? 'imported' : 'nothing was changed; --execute imports this')
}

function usersOf({ passwords, acls }: MosquittoFiles, { hasCertifiedUsers }: Settings) {
  const hashes = new Map<string, string | null>()
  for (const { key, value, where } of passwords ?? []) {
    // A line that is no hash may be a plain password, which must not travel.
    const hash = /^\$\w+\$.{0,500}$/.test(value) ? value : ''
    if ((hashes.get(key) ?? hash) !== hash) {
      throw new UsageError(`${where} gives a user a second password: remove one of the lines`)
    }
    hashes.set(key, hash)
  }
  const others = [...new Set(usersIn(acls ?? []))].filter((name) => !hashes.has(name))
  if (hasCertifiedUsers) for (const name of others) hashes.set(name, null)
  const users = Array.from(hashes, ([name, hash]) => ({ name, hash }))
  return { users, strangers: hasCertifiedUsers ? [] : others }
}

/** Null without an authorizer. */
async function knownAcls(cluster: Cluster): Promise<Acl[] | null> {
  try {
    const all = await listAcls(cluster, { resourceType: 'topic' })
    return all.filter(({ resourceName }) => filterOfResource(resourceName) !== null)
  } catch (error) {
    if (error instanceof KafkaError && error.kafkaError === 'SECURITY_DISABLED') return null
    throw error
  }
}

function planAcls(
  { acls: lines }: MosquittoFiles,
  settings: Settings,
  users: ReadonlySet<string>,
  known: readonly Acl[] | null,
): { readonly added: Acl[]; readonly items: Item[] } {
  if (known === null) {
    const why = 'the cluster has no authorizer, so all clients may do everything'
    return { added: [], items: lines === null ? [] : [leftOut('acl', 'acl_file', why)] }
  }
  if (settings.hasPlugin || (lines === null && settings.hasMountPoint)) {
    const why = `a ${settings.hasPlugin ? 'plugin' : 'mount_point'} may limit the clients further`
    const fix = 'use samsa acl add, or import a copy of the config without it'
    return { added: [], items: [leftOut('acl', 'acl_file', `${why}: ${fix}`)] }
  }
  const { acls, remarks } = convertAcls(lines ?? [], users, settings)
  const items = remarks.map(
    ({ where: name, isLeftOut, text: remark }): Item => ({
      kind: 'acl',
      name,
      remark,
      outcome: isLeftOut ? 'left out' : 'note',
    }),
  )
  const remark = (name: string, text: string) =>
    items.push({ kind: 'acl', name, outcome: 'note', remark: text })
  if (lines === null) {
    const principals = [anonymous, ...Array.from(users, (name) => `User:${name}`)]
    for (const principal of principals) acls.push(allNamesFor(principal))
    remark('acl_file', 'without one, each user of the password file gets all names')
  }
  if (acls.some(({ principal }) => principal === everyone)) {
    remark(everyone, 'patterns apply to all users of the cluster')
  }
  const knownOf = Map.groupBy(known, ({ principal }) => principal)
  const added: Acl[] = []
  for (const [principal, all] of Map.groupBy(acls, (acl) => acl.principal)) {
    if (principal === anonymous && !settings.allowsAnonymous) continue
    const desired = new Map(all.map((acl) => [keyOf(acl), acl]))
    const present = new Set(knownOf.get(principal)?.map(keyOf))
    const isChanged = [...present].some((key) => !desired.has(key))
    const isShared = principal === everyone || principal === anonymous
    if (isChanged && !isShared && [...desired.keys()].some((key) => !present.has(key))) {
      items.push(leftOut('acl', principal, 'the user has other ACLs for MQTT, which stay'))
      continue
    }
    for (const [key, acl] of desired) {
      items.push({
        kind: 'acl',
        name: key,
        outcome: present.has(key) ? 'exists' : 'new',
        remark: null,
      })
      if (!present.has(key)) added.push(acl)
    }
  }
  // Denials first: an import that is cut off must not have allowed too much.
  added.sort((a, b) => Number(a.permission === 'allow') - Number(b.permission === 'allow'))
  return { added, items }
}

function keyOf({ permission, operation, host, resourceName }: Acl): string {
  return `${permission} ${operation} ${host} ${resourceName}`
}

async function importExpiry(
  cluster: Cluster,
  { expiryMs }: Settings,
  { execute }: Options,
): Promise<Item[]> {
  if (expiryMs === null) return []
  const [name, value] = ['persistent_client_expiration', String(expiryMs)]
  const allBrokers = { type: 'broker', name: '' } as const
  const configs = await describeConfigs(cluster, allBrokers, [expiryConfig])
  const present = configs.find((one) => one.name === expiryConfig)?.value ?? null
  if (present === value) return [{ kind: 'option', name, outcome: 'exists', remark: null }]
  if (present !== null) return [leftOut('option', name, `${expiryConfig} stays ${present}`)]
  await changeConfigs(cluster, allBrokers, [{ name: expiryConfig, value }], !execute)
  const remark = `${expiryConfig}=${value}, also for the sessions that are here already`
  return [{ kind: 'option', name, outcome: 'new', remark }]
}
