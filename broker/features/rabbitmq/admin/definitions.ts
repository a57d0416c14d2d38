// The routes that export and import a definitions.json. An export has the hashes of passwords, so
// both need ALTER on the cluster.

import { reservedPrefix } from '@samsa/controller/topology/definitions'
import type { ImportedItem } from '@samsa/proto/kafka/management'
import { permissionTypes } from '../../../access/authorization/acl.ts'
import { defaultTypeOf, withType } from '../topology/default-type.ts'
import {
  type Call,
  inVhost,
  isSet,
  type Routes,
  userOf,
  vhostsOf,
  withClusterRight,
} from './call.ts'
import { product } from './cluster.ts'
import { ApiError } from './errors.ts'
import { definitionsShape, importDefinitions, mqttSessionsKind } from './import.ts'
import { bindingJson, declarationJson, exchangeJson } from './json.ts'
import { definitionsBytesMax } from './limits.ts'
import { parameterViews } from './parameters.ts'
import { permissionViews } from './permissions.ts'
import { policyViews } from './policies.ts'
import { parsed } from './shapes.ts'
import { topicPermissionViews } from './user-settings.ts'
import { hashJson, userViews } from './users.ts'
import { metadataOf } from './vhosts.ts'

export const definitionRoutes: Routes = {
  'GET definitions/:vhost?': withClusterRight('ALTER', exported),
  'POST definitions/:vhost?': withClusterRight('ALTER', async (call) => {
    const file = parsed(definitionsShape, call.body(definitionsBytesMax))
    const run = (execute: boolean) => importDefinitions(call, file, execute)
    if (isSet(call, 'dry_run')) return run(false)
    if (isSet(call, 'partial')) return run(true)
    // RabbitMQ's tools do not read the report, so they get all or an error.
    checkComplete(await run(false), 'nothing was changed; ?partial=true imports the rest')
    const report = await run(true)
    checkComplete(report, 'a part was imported')
    return report.some(({ remark }) => remark !== null) ? report : undefined
  }),
}

function checkComplete(report: readonly ImportedItem[], state: string): void {
  const missed = report.find(
    ({ kind, outcome }) =>
      outcome === 'failed' || (outcome === 'left out' && kind !== mqttSessionsKind),
  )
  if (missed === undefined) return
  const { outcome, kind, name, remark } = missed
  throw new ApiError(outcome === 'failed' ? 503 : 400, `${kind} '${name}': ${remark} (${state})`)
}

function exported(call: Call) {
  const { catalog } = call.messaging
  const vhosts = vhostsOf(call)
  const isStored = (id: string) => catalog.queueById(id)?.store.kind !== 'memory'
  const topology = {
    ...product,
    policies: policyViews(call, 'policy'),
    parameters: parameterViews(call),
    exchanges: vhosts
      .flatMap((vhost) => catalog.exchanges(vhost))
      .filter(({ name }) => name !== '' && !name.startsWith(reservedPrefix))
      .map(exchangeJson),
    queues: vhosts
      .flatMap((vhost) => catalog.queues(vhost))
      .filter(({ id }) => isStored(id))
      // Or an import would give a classic queue its vhost's default type.
      .map((queue) => (defaultTypeOf(catalog, queue.vhost) ? withType(queue, queue.type) : queue))
      .map(declarationJson),
    bindings: vhosts
      .flatMap((vhost) => catalog.bindings(vhost))
      .filter(({ destinationId }) => isStored(destinationId))
      .map(bindingJson),
  }
  const { vhost: only } = call.actor
  if (only !== '') return { ...topology, metadata: metadataOf(call), original_vhost_name: only }
  const { passwordHashes, accessControlEntries } = call.services.metadata()
  const denials = [...accessControlEntries.values()].filter(
    (acl) => acl.permissionType === permissionTypes.DENY,
  )
  // Permissions cannot deny, so those of these users would allow too much.
  const denied = new Set(denials.map(userOf))
  return {
    ...topology,
    vhosts: vhosts.map((name) => ({ name, metadata: metadataOf(inVhost(call, name)) })),
    users: userViews(call).map((user) => {
      const hash = passwordHashes.get(user.name)
      return { ...user, effective_tags: undefined, ...(hash && hashJson(hash)) }
    }),
    permissions: permissionViews(call).filter(({ user }) => !denied.has(user) && !denied.has('*')),
    topic_permissions: topicPermissionViews(call),
  }
}
