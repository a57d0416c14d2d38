// The methods of Controller that can be called over the network, with the codecs of their arguments
// and results. The compiler checks the table against the interface.

import { DecodeError } from '@samsa/proto/wire/errors'
import { Reader } from '@samsa/proto/wire/reader'
import type { Type } from '@samsa/proto/wire/type'
import { Writer } from '@samsa/proto/wire/writer'
import type { Controller } from '../controller.ts'
import * as schemas from './schemas.ts'
import { emptyResult, noArguments, singleArgument } from './types.ts'

/** All methods except those about the node's own copy of the metadata. */
export type RemoteMethod = Exclude<keyof Controller, 'start' | 'close' | 'image' | 'subscribe'>

export type ArgumentsOf<M extends RemoteMethod> = Parameters<Controller[M]>
export type ResultOf<M extends RemoteMethod> = Awaited<ReturnType<Controller[M]>>

interface BytesCodec<T> {
  encode(value: T): Buffer
  /** Throws a DecodeError. */
  decode(bytes: Buffer): T
}

interface MethodCodec<Arguments, Result> {
  readonly arguments: BytesCodec<Arguments>
  readonly result: BytesCodec<Result>
  /** Safe to repeat when it is unknown whether the first call was carried out. */
  readonly isRepeatable: boolean
}

const context = { version: 0, flexible: true }

function bytesCodec<T>(type: Type<T>): BytesCodec<T> {
  const codec = type.codec(context)
  return {
    encode(value) {
      const writer = new Writer()
      codec.write(writer, value)
      return writer.toBuffer()
    },
    decode(bytes) {
      const reader = new Reader(bytes)
      const value = codec.read(reader)
      if (reader.remaining > 0) reader.fail(`${reader.remaining} bytes too many`)
      return value
    },
  }
}

/** Codecs are created on first use, as a node needs few of them at start. */
function lazyCodec<T>(type: Type<T>): BytesCodec<T> {
  let made: BytesCodec<T> | undefined
  const codec = () => (made ??= bytesCodec(type))
  return { encode: (value) => codec().encode(value), decode: (bytes) => codec().decode(bytes) }
}

function method<A, R>(args: Type<A>, result: Type<R>): MethodCodec<A, R> {
  return { arguments: lazyCodec(args), result: lazyCodec(result), isRepeatable: false }
}

function repeatable<A, R>(args: Type<A>, result: Type<R>): MethodCodec<A, R> {
  return { ...method(args, result), isRepeatable: true }
}

export const methods: { readonly [M in RemoteMethod]: MethodCodec<ArgumentsOf<M>, ResultOf<M>> } = {
  describeQuorum: repeatable(noArguments, schemas.quorumStatus),
  createTopics: method(singleArgument(schemas.createTopics), schemas.createTopicResults),
  deleteTopics: method(singleArgument(schemas.deleteTopics), schemas.deleteTopicResults),
  createPartitions: method(
    singleArgument(schemas.createPartitions),
    schemas.createPartitionsResults,
  ),
  incrementalAlterConfigs: method(
    singleArgument(schemas.incrementalAlterConfigs),
    schemas.alterConfigsResults,
  ),
  alterConfigs: method(singleArgument(schemas.alterConfigs), schemas.alterConfigsResults),
  registerBroker: repeatable(singleArgument(schemas.brokerRegistration), schemas.brokerRegistered),
  unregisterBroker: method(singleArgument(schemas.brokerId), emptyResult),
  unfenceBroker: repeatable(schemas.brokerAndEpoch, emptyResult),
  fenceBroker: repeatable(schemas.brokerAndEpoch, emptyResult),
  beginControlledShutdown: repeatable(schemas.brokerAndEpoch, schemas.controlledShutdown),
  assignDirectories: repeatable(
    singleArgument(schemas.assignDirectories),
    schemas.assignDirectoriesResults,
  ),
  alterPartition: method(singleArgument(schemas.alterPartition), schemas.alterPartitionResults),
  electLeaders: repeatable(singleArgument(schemas.electLeaders), schemas.electLeadersResults),
  alterReassignments: method(
    singleArgument(schemas.alterReassignments),
    schemas.alterReassignmentsResults,
  ),
  updateFeatures: method(singleArgument(schemas.updateFeatures), schemas.updateFeatureResults),
  createAcls: method(singleArgument(schemas.createAcls), schemas.outcomes),
  deleteAcls: method(singleArgument(schemas.deleteAcls), schemas.deletedAcls),
  alterScramCredentials: method(
    singleArgument(schemas.alterScramCredentials),
    schemas.alterScramCredentialsResults,
  ),
  createDelegationToken: method(
    singleArgument(schemas.createDelegationToken),
    schemas.delegationTokenResult,
  ),
  renewDelegationToken: method(
    singleArgument(schemas.renewDelegationToken),
    schemas.delegationTokenResult,
  ),
  expireDelegationToken: method(
    singleArgument(schemas.expireDelegationToken),
    schemas.delegationTokenResult,
  ),
  alterClientQuotas: method(
    singleArgument(schemas.alterClientQuotas),
    schemas.alterClientQuotasResults,
  ),
  registerController: repeatable(singleArgument(schemas.controllerRegistration), emptyResult),
  addVoter: method(singleArgument(schemas.addVoter), emptyResult),
  removeVoter: method(singleArgument(schemas.voterReference), emptyResult),
  transferLeadership: method(singleArgument(schemas.nodeIdOrNull), emptyResult),
  allocateProducerIds: repeatable(schemas.brokerAndEpoch, schemas.producerIdBlock),
}

export function isRemoteMethod(name: string): name is RemoteMethod {
  return Object.hasOwn(methods, name)
}

/** Serves a request from the network; throws a DecodeError for an invalid one. */
export async function serveRemote(
  controller: Controller,
  name: string,
  args: Buffer,
): Promise<Buffer> {
  if (!isRemoteMethod(name)) throw new DecodeError(`no method ${name}`, 0)
  const codec = methods[name] as MethodCodec<unknown[], unknown>
  const call = controller[name] as (...given: unknown[]) => Promise<unknown>
  return codec.result.encode(await call.apply(controller, codec.arguments.decode(args)))
}

type Ask = <M extends RemoteMethod>(name: M, args: ArgumentsOf<M>) => Promise<ResultOf<M>>

/** A base class with all methods of the table, each of which calls `ask`. */
// oxlint-disable-next-line no-extraneous-class -- the constructor adds the members
export const RemoteController = class {
  constructor(ask: Ask) {
    for (const name of Object.keys(methods) as RemoteMethod[]) {
      Object.assign(this, { [name]: (...args: ArgumentsOf<RemoteMethod>) => ask(name, args) })
    }
  }
} as unknown as new (
  ask: Ask,
) => { readonly [M in RemoteMethod]: Controller[M] }
