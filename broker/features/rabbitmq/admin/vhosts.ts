// The routes of virtual hosts and their limits.

import { flag, objectOf, text } from '@samsa/base/json-shape'
import { queueTypes } from '../topology/arguments.ts'
import { unsetType } from '../topology/default-type.ts'
import { limitNames, settingsIn, type VhostSettings } from '../topology/vhost-settings.ts'
import { type Call, inVhost, putResponse, type Routes, vhostsOf, withClusterRight } from './call.ts'
import { ApiError, found } from './errors.ts'
import { visibleExchanges } from './exchanges.ts'
import { listed } from './lists.ts'
import { revokeVhost } from './permissions.ts'
import { visibleQueues } from './queues.ts'
import { limitShape, parsed, words, wordsOf } from './shapes.ts'

const change = ({ messaging, actor }: Call, changes: VhostSettings) =>
  messaging.topology.putVhost(actor, changes)

export const vhostRoutes: Routes = {
  'GET vhosts': (call) => listed(call, vhostViews(call)),
  'GET vhosts/:vhost': (call) => found(vhostViews(call)[0], `vhost '${call.actor.vhost}'`),
  'PUT vhosts/:name': async (call, vhost) => {
    const there = inVhost(call, vhost)
    const { settings, remarks } = vhostSettings(call.body(), settingsOf(there))
    if (remarks.length > 0) throw new ApiError(400, remarks.join('; '))
    const hasExisted = call.messaging.catalog.hasVhost(vhost)
    await change(there, settings)
    return putResponse(hasExisted)
  },
  'DELETE vhosts/:vhost': withClusterRight('ALTER', async (call) => {
    if (settingsOf(call).protected_from_deletion) {
      throw new ApiError(412, `vhost '${call.actor.vhost}' is protected from deletion`)
    }
    // First, so that a later vhost of this name never has them.
    await revokeVhost(call)
    await call.messaging.topology.deleteVhost(call.actor)
  }),
  'POST vhosts/:vhost/deletion/protection': (call) =>
    change(call, { protected_from_deletion: true }),
  'DELETE vhosts/:vhost/deletion/protection': (call) =>
    change(call, { protected_from_deletion: undefined }),
  'GET vhost-limits/:vhost?': withClusterRight('DESCRIBE', limitViews),
  'PUT vhost-limits/:vhost/:name': (call, name) =>
    change(call, limitsIn({ [name]: parsed(limitShape, call.body()).value })),
  'DELETE vhost-limits/:vhost/:name': (call, name) => change(call, limitsIn({ [name]: -1 })),
}

export function settingsOf({ messaging, actor }: Call): VhostSettings {
  return settingsIn(messaging.catalog.definition('vhost', actor.vhost))
}

/** A negative one is no limit. */
export function limitsIn(requested: Record<string, number>): VhostSettings {
  const limits = Object.entries(requested).map(([name, value]) => {
    if (!limitNames.some((known) => known === name)) {
      throw new ApiError(400, `a limit must be ${limitNames.join(' or ')}`)
    }
    return [name, value < 0 ? undefined : value] as const
  })
  return Object.fromEntries(limits)
}

export function limitViews(call: Call) {
  return vhostsOf(call).flatMap((vhost) => {
    const settings = settingsOf(inVhost(call, vhost))
    const limits = limitNames.flatMap((name) =>
      name in settings ? [[name, settings[name]] as const] : [],
    )
    return limits.length === 0 ? [] : { vhost, value: Object.fromEntries(limits) }
  })
}

export function metadataOf(call: Call) {
  const {
    description = '',
    tags = [],
    default_queue_type,
    protected_from_deletion,
  } = settingsOf(call)
  return { description, tags, default_queue_type, protected_from_deletion }
}

function vhostViews(call: Call) {
  const seesAll = call.messaging.rights.mayOnCluster(call.actor, 'DESCRIBE')
  const seesAny = (there: Call) => visibleExchanges(there).length + visibleQueues(there).length > 0
  return vhostsOf(call)
    .filter((name) => seesAll || seesAny(inVhost(call, name)))
    .map((name) => {
      const own = metadataOf(inVhost(call, name))
      const metadata = { ...own, default_queue_type: own.default_queue_type ?? 'classic' }
      const isProtected = own.protected_from_deletion === true
      return { name, ...metadata, protected_from_deletion: isProtected, metadata, tracing: false }
    })
}

const metadataFields = {
  description: text,
  tags: words,
  // Any value, because an import only remarks on an unknown type.
  default_queue_type: {},
  tracing: flag,
  protected_from_deletion: flag,
}
const vhostShape = objectOf({}, { ...metadataFields, metadata: objectOf({}, metadataFields) })

/** `remarks` name the settings that would change its behaviour, and do not exist here. */
export function vhostSettings(json: unknown, known: VhostSettings) {
  const { metadata, ...own } = parsed(vhostShape, json)
  const { description, tags, tracing, ...others } = { ...metadata, ...own }
  const { default_queue_type: named, protected_from_deletion: isProtected } = others
  const type = queueTypes.find((one) => one === named)
  const isUsual = type === 'classic' && known.default_queue_type === undefined
  const settings: VhostSettings = {
    ...(description !== undefined && { description }),
    ...(tags !== undefined && { tags: wordsOf(tags) }),
    ...(type !== undefined && !isUsual && { default_queue_type: type }),
    ...(isProtected !== undefined && { protected_from_deletion: isProtected || undefined }),
  }
  const isKnown = type !== undefined || !named || named === unsetType
  const remarks = [
    ...(isKnown ? [] : [`default_queue_type must be ${queueTypes.join(' or ')}`]),
    ...(tracing ? ['tracing is not supported'] : []),
  ]
  return { settings, remarks }
}
