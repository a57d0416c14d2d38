// Creates, describes and changes mirrors (docs/guides/mirrors.md). Only Samsa has them.

import type { MirrorChangeInit, MirrorsResponse } from '@samsa/proto/kafka/mirrors'
import { ClientError } from '../client-error.ts'
import type { Cluster } from '../cluster.ts'
import { IncompatibleError, KafkaError, throwIfError } from '../errors.ts'
import type { ClientSecurity } from '../security.ts'
import { encodeAccess } from './access.ts'
import { type MirrorStatus, statusOf } from './status.ts'

export interface MirrorSettings extends Pick<MirrorChangeInit, 'name' | 'users' | 'hashes'> {
  readonly source: string
  readonly security: ClientSecurity
  readonly pattern: string
  readonly bytesPerSecond: number
  readonly followsRights: boolean
}

/** Creates the mirror or replaces its settings; returns what a broker has found at the source. */
export async function putMirror(
  cluster: Cluster,
  { security, ...settings }: MirrorSettings,
  {
    validateOnly,
    failsBack = false,
  }: { readonly validateOnly: boolean; readonly failsBack?: boolean },
) {
  const action = validateOnly ? (failsBack ? 'plan-back' : 'plan') : 'put'
  const response = await changeMirror(cluster, {
    ...settings,
    action,
    access: encodeAccess(security),
  })
  const [plan] = response.mirrors
  if (plan === undefined) throw new IncompatibleError('the broker has not described the mirror')
  return plan
}

export function changeMirror(cluster: Cluster, change: MirrorChangeInit): Promise<MirrorsResponse> {
  return cluster.retrying(async () => {
    const body = { dirs: [], samsaMirror: change }
    const { samsaMirrors } = await cluster.toController('alterReplicaLogDirs', body)
    return checked(samsaMirrors, `mirror ${change.name}`)
  })
}

const describing = { includeClusterAuthorizedOperations: false, samsaMirrors: true }

/** Of the broker with the lowest id, which follows rights. None if it does not know mirrors. */
export async function reportsOfFirst(cluster: Cluster): Promise<MirrorsResponse['mirrors']> {
  if (!(await cluster.serves('describeCluster'))) return []
  const { response } = await cluster.retrying(async () => {
    await cluster.refresh([])
    const first = Math.min(...cluster.brokers.map(({ id }) => id))
    return cluster.toBroker(first, 'describeCluster', describing)
  })
  return response.samsaMirrors === null ? [] : checked(response.samsaMirrors, 'mirrors').mirrors
}

/** None for a cluster that does not know mirrors. */
export async function describeMirrors(cluster: Cluster): Promise<MirrorStatus[]> {
  if (!(await cluster.serves('describeCluster'))) return []
  const { samsaMirrors: any } = (
    await cluster.retrying(() => cluster.toAny('describeCluster', describing))
  ).response
  if (any === null || checked(any, 'mirrors').mirrors.length === 0) return []
  return callAll(cluster, async (broker) => {
    const { response } = await cluster.toBroker(broker, 'describeCluster', describing)
    return checked(response.samsaMirrors, 'mirrors')
  })
}

/** Has every broker do its part of the action. */
export async function runOnMirror(
  cluster: Cluster,
  name: string,
  action: 'sync' | 'abort',
): Promise<MirrorStatus> {
  const body = { dirs: [], samsaMirror: { action, name } }
  const [status] = await callAll(cluster, async (broker) => {
    const { response } = await cluster.toBroker(broker, 'alterReplicaLogDirs', body, {
      lane: 'mirror',
    })
    return checked(response.samsaMirrors, `mirror ${name}`)
  })
  if (status === undefined) throw new IncompatibleError('no broker has described the mirror')
  return status
}

/** Has every broker do its part of the change; rejects if one does not. */
export function changeOnAll(
  cluster: Cluster,
  change: MirrorChangeInit,
): Promise<MirrorsResponse[]> {
  const body = { dirs: [], samsaMirror: change }
  return cluster.retrying(async () => {
    await cluster.refresh([])
    const responses = cluster.brokers.map(async ({ id }) => {
      const { response } = await cluster.toBroker(id, 'alterReplicaLogDirs', body, {
        lane: 'mirror',
      })
      return checked(response.samsaMirrors, `mirror ${change.name}`)
    })
    return Promise.all(responses)
  })
}

function checked(response: MirrorsResponse | null, about: string): MirrorsResponse {
  if (response === null)
    throw new IncompatibleError('this cluster has no mirrors: only Samsa has them')
  throwIfError(response.errorCode, about, response.errorMessage)
  return response
}

/** Rejects only if no broker answers. */
async function callAll(
  cluster: Cluster,
  call: (broker: number) => Promise<MirrorsResponse>,
): Promise<MirrorStatus[]> {
  await cluster.retrying(() => cluster.refresh([]))
  const replies: MirrorsResponse[] = []
  const failures = new Map<number, ClientError>()
  const responses = cluster.brokers.map(async ({ id }) => {
    try {
      replies.push(await call(id))
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      failures.set(id, error)
    }
  })
  await Promise.all(responses)
  const [failure] = failures.values()
  if (replies.length === 0 && failure !== undefined) throw failure
  const silent = [...failures].map(([id, error]) =>
    error instanceof KafkaError ? `broker ${id}: ${error.reason}` : `broker ${id} does not answer`,
  )
  const groupPartitionCount = Math.max(...replies.map((one) => one.groupPartitionCount))
  const byName = Map.groupBy(
    replies.flatMap(({ mirrors }) => mirrors),
    ({ name }) => name,
  )
  return [...byName.values()]
    .flatMap(([first, ...rest]) =>
      first ? statusOf([first, ...rest], { groupPartitionCount, silent }) : [],
    )
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
}
