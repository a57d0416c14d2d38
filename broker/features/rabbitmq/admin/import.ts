// Imports a definitions.json, one kind after the other. It only adds, so it can be repeated, and a
// dry run takes the same steps without creating anything.

import { anyObject, listOf, objectOf, text, type ValueOf } from '@samsa/base/json-shape'
import { forEachLimited } from '@samsa/base/limited-tasks'
import type { ImportedItem } from '@samsa/proto/kafka/management'
import { TimeSlices } from '../../../runtime/time-slices.ts'
import { type Call, inVhost } from './call.ts'
import { ApiError, apiErrorOf } from './errors.ts'
import { planPermission, planTopicPermission, planUser } from './import-access.ts'
import type { Json, Planner } from './import-plan.ts'
import {
  bindingPlanner,
  planExchange,
  planParameter,
  planPolicy,
  planQueue,
  planVhost,
} from './import-topology.ts'
import { concurrentImportsMax } from './limits.ts'
import { parsed, shortText } from './shapes.ts'

const itemList = listOf(anyObject)
const lists = {
  vhosts: itemList,
  exchanges: itemList,
  queues: itemList,
  bindings: itemList,
  policies: itemList,
  users: itemList,
  topic_permissions: itemList,
  permissions: itemList,
  parameters: itemList,
  global_parameters: itemList,
}
/** `metadata` is checked as a part of its vhost. */
export const definitionsShape = objectOf({}, { ...lists, original_vhost_name: text, metadata: {} })
type Definitions = ValueOf<typeof definitionsShape>

/** `names` are the fields that name an item in the report. */
type Step = readonly [
  list: keyof typeof lists,
  kind: string,
  names: readonly string[],
  plan: Planner,
]

const leftOut = (why: string) => () => {
  throw new ApiError(400, why)
}

function stepsOf(call: Call): Step[] {
  const unsupported = leftOut('not supported')
  return [
    ['vhosts', 'vhost', ['name'], planVhost],
    ['exchanges', 'exchange', ['name'], planExchange],
    ['queues', 'queue', ['name'], planQueue],
    ['bindings', 'binding', ['source', 'destination'], bindingPlanner(call)],
    // After the bindings, so that what a policy makes expire finds its dead-letter queue.
    ['policies', 'policy', ['name'], planPolicy],
    ['users', 'user', ['name'], planUser],
    // Before the permissions that they limit.
    ['topic_permissions', 'topic-permission', ['user', 'exchange'], planTopicPermission],
    ['permissions', 'permission', ['user'], planPermission],
    ['parameters', 'parameter', ['component', 'name'], planParameter],
    ['global_parameters', 'global-parameter', ['name'], unsupported],
  ]
}

const globalKinds = ['vhost', 'user', 'global-parameter']
/** By kind, the names of what only describes the old cluster, or what that has made for itself. */
const passedOver: Record<string, readonly string[]> = {
  'global-parameter': [
    'cluster_name',
    'cluster_tags',
    'internal_cluster_id',
    'imported_definition_hash',
  ],
  exchange: ['amq.rabbitmq.log', 'amq.rabbitmq.trace', 'amq.rabbitmq.event'],
}

/** The kind of the one item that stands for all sessions of RabbitMQ's MQTT plugin. */
export const mqttSessionsKind = 'mqtt-sessions'

/** No client would consume such a queue here, so its bindings would fill it for ever. */
function isOfMqttSession(kind: string, json: Json): boolean {
  const isToQueue = kind === 'binding' && json.destination_type === 'queue'
  const name = kind === 'queue' ? json.name : isToQueue && json.destination
  return typeof name === 'string' && /^mqtt-subscription-.*qos[01]$/s.test(name)
}

function mqttSessionsIn(file: Definitions): ImportedItem[] {
  if (!file.queues?.some((queue) => isOfMqttSession('queue', queue))) return []
  const remark =
    'devices subscribe again, and their users need ACLs: see docs/guides/migrate-from-rabbitmq.md'
  const name = 'mqtt-subscription-*'
  return [{ kind: mqttSessionsKind, vhost: null, name, outcome: 'left out', remark }]
}

/** Throws for a malformed file, before anything is changed. Ends after the first failure. */
export async function importDefinitions(call: Call, file: Definitions, execute: boolean) {
  const report: ImportedItem[] = []
  const accepted = new Map<string, Map<string, Json>>()
  const acceptedIn = (kind: string, vhost: string | null) => {
    const key = globalKinds.includes(kind) ? kind : `${kind} ${vhost}`
    const known = accepted.get(key) ?? new Map<string, Json>()
    accepted.set(key, known)
    return known
  }
  const exists = (vhost: string) =>
    call.messaging.catalog.hasVhost(vhost) || acceptedIn('vhost', null).has(vhost)
  const created = new Set<string>()
  const slices = new TimeSlices()
  let hasFailed = false
  for (const { plan, items } of stagesOf(call, file)) {
    const first = report.length
    await forEachLimited([...items.entries()], concurrentImportsMax, async ([index, item]) => {
      const { json, ...about } = item
      if (slices.isOver) await slices.next()
      if (hasFailed) return
      const { kind, vhost, name } = about
      try {
        if (vhost !== null && !exists(vhost)) throw new ApiError(404, 'its vhost does not exist')
        const source = { call: inVhost(call, vhost ?? ''), name, json, file }
        const { create, remarks } = await plan({
          ...source,
          accepted: (one) => acceptedIn(one, vhost),
          isNew: (...item) => created.has(item.join(' ')),
        })
        if (execute) await create?.()
        if (create && vhost === null) created.add(`${kind} ${name}`)
        acceptedIn(kind, vhost).set(name, json)
        report[first + index] = {
          ...about,
          outcome: create ? 'new' : 'exists',
          remark: remarks?.join('; ') || null,
        }
      } catch (error) {
        const refusal = apiErrorOf(error)
        if (refusal === null) throw error
        const outcome = refusal.status === 503 ? 'failed' : 'left out'
        hasFailed ||= outcome === 'failed'
        report[first + index] = { ...about, outcome, remark: refusal.message }
      }
    })
  }
  // Without the gaps of items that were passed over after a failure.
  return [...report.filter(Boolean), ...mqttSessionsIn(file)]
}

function stagesOf(call: Call, file: Definitions) {
  const steps = stepsOf(call)
  if (!steps.some(([list]) => list in file)) {
    throw new ApiError(400, "these are not RabbitMQ's definitions: no queues, exchanges or users")
  }
  const target = call.actor.vhost || call.query.get('vhost') || file.original_vhost_name
  if (target && (file.vhosts || file.permissions)) {
    throw new ApiError(400, 'these definitions are of a whole cluster: import them without a vhost')
  }
  const whole = target
    ? { ...file, vhosts: [{ name: target, metadata: file.metadata ?? {} }] }
    : file
  return steps.map(([list, kind, names, plan]) => {
    const items = (whole[list] ?? []).map((json: Json, index) => {
      const nameAt = (key: string) => {
        const value = json[key] ?? null
        if (value !== null) return parsed(shortText, value, `${list}[${index}].${key}`)
        const fix = key === 'vhost' ? ': name the vhost to import into' : ''
        throw new ApiError(400, `${list}[${index}] has no ${key}${fix}`)
      }
      const vhost = globalKinds.includes(kind) ? null : target || nameAt('vhost')
      return { kind, vhost, name: names.map(nameAt).join(' > '), json }
    })
    // As in RabbitMQ, a later item replaces an earlier one; two permissions must not add up.
    const keyed = items.map(
      (item, index) =>
        [kind === 'binding' ? index : JSON.stringify([item.vhost, item.name]), item] as const,
    )
    const distinct = [...new Map(keyed).values()]
    return {
      plan,
      items: distinct.filter(
        ({ name, json }) =>
          passedOver[kind]?.includes(name) !== true && !isOfMqttSession(kind, json),
      ),
    }
  })
}
