// The routes of virtual hosts and policies.

import { defaultTypeOf } from '../topology/default-type.ts'
import { type Call, inVhost, needing, putAnswer, type Routes, vhostsOf } from './call.ts'
import { ApiError, found } from './errors.ts'
import { visibleExchanges } from './exchanges.ts'
import type { Fields } from './fields.ts'
import { policyJson, policyOf } from './json.ts'
import { listed } from './lists.ts'
import { revokeVhost } from './permissions.ts'
import { visibleQueues } from './queues.ts'

export const vhostRoutes: Routes = {
  'GET vhosts': (call) => listed(call, vhostViews(call)),
  'GET vhosts/:vhost': (call) => found(vhostViews(call)[0], `vhost '${call.actor.vhost}'`),
  'PUT vhosts/:name': async (call, vhost) => {
    const { queueType, remarks } = vhostSettings(call.body())
    if (remarks.length > 0) throw new ApiError(400, remarks.join('; '))
    const hasExisted = call.messaging.catalog.hasVhost(vhost)
    await call.messaging.topology.putVhost({ ...call.actor, vhost }, queueType)
    return putAnswer(hasExisted)
  },
  'DELETE vhosts/:vhost': needing('ALTER', async (call) => {
    // First, so that a later vhost of this name never has them.
    await revokeVhost(call)
    await call.messaging.topology.deleteVhost(call.actor)
  }),
  'GET policies/:vhost?': needing('DESCRIBE', policyViews),
  'GET policies/:vhost/:name': needing('DESCRIBE', policyView),
  'PUT policies/:vhost/:name': async (call, name) => {
    const hasExisted = policyViews(call).some((policy) => policy.name === name)
    await call.messaging.topology.putPolicy(call.actor, policyOf(name, call.body()))
    return putAnswer(hasExisted)
  },
  'DELETE policies/:vhost/:name': needing('ALTER', async (call, name) => {
    await call.messaging.topology.deletePolicy(call.actor, policyView(call, name).name)
  }),
}

function vhostViews(call: Call) {
  const seesAll = call.messaging.rights.mayOnCluster(call.actor, 'DESCRIBE')
  const seesAny = (there: Call) => visibleExchanges(there).length + visibleQueues(there).length > 0
  return vhostsOf(call)
    .filter((name) => seesAll || seesAny(inVhost(call, name)))
    .map((name) => ({
      name,
      description: '',
      tags: [],
      default_queue_type: defaultTypeOf(call.messaging.catalog, name) ?? 'classic',
      tracing: false,
    }))
}

/** `remarks` name the settings that would change its behaviour, and do not exist here. */
export function vhostSettings(fields: Fields) {
  const { default_queue_type: given, ...more } = {
    ...fields.object('metadata').json,
    ...fields.json,
  }
  const queueType = (['classic', 'quorum'] as const).find((type) => type === given) ?? null
  const isKnown = queueType !== null || !given || given === 'undefined'
  const remarks = [
    ...(isKnown ? [] : ['default_queue_type must be classic or quorum']),
    ...['tracing', 'protected_from_deletion']
      .filter((key) => more[key] === true)
      .map((key) => `${key} is not supported`),
  ]
  return { queueType, remarks }
}

export function policyViews(call: Call) {
  return vhostsOf(call).flatMap((vhost) => call.messaging.catalog.policies(vhost).map(policyJson))
}

function policyView(call: Call, name: string) {
  return found(
    policyViews(call).find((policy) => policy.name === name),
    `policy '${name}'`,
  )
}
