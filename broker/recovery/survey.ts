// Finds the copies of the metadata that have survived: on this node's disks, in given directories
// and files, and at every node that the configuration, the caller or the newest copy names.

import { join } from 'node:path'
import { forEachLimited } from '@samsa/base/limited-tasks'
import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { emptyImage } from '@samsa/controller/image/draft'
import { readStoredLog } from '@samsa/controller/quorum/stored-log'
import {
  compareCopies,
  copyOf,
  imageOfCopy,
  type MetadataCopy,
} from '@samsa/controller/recovery/copy'
import { grpcAddress } from '@samsa/controller/service/broker-sessions'
import { type Address, addressText } from '@samsa/proto/address'
import type { CopyHeader } from '@samsa/proto/grpc/gen/metadata-copies'
import { brokerIdsOf, brokersPerNodeMax } from '@samsa/proto/node-brokers'
import { voterId } from '@samsa/raft/core/types'
import { NodeRaftDirectory } from '@samsa/raft/driver/node-directory'
import type { BrokerConfig } from '../config/broker-config.ts'
import { brokerFolder } from '../config/node-brokers.ts'
import { nodeDisk } from '../disk/node-disk.ts'
import { readMetaProperties } from '../log/checkpoint/meta-properties.ts'
import { controllerEndpoints } from '../node/endpoints.ts'
import { metadataLogPath } from '../node/metadata-log-path.ts'
import type { OpenedKeys } from '../node/node-keys.ts'
import { fetchMetadataCopy } from '../peer/metadata-copies.ts'
import { brokerCopyFile, nextQuorumFile, readCopyFile } from './copy-file.ts'
import { storedCopy } from './stored-copy.ts'

/** Each holds a whole copy in memory. */
const concurrentFetchesMax = 4

export interface SurveyResult {
  /** An address or a path. */
  readonly source: string
  readonly nodeId: number | null
  /** Null if nothing could be read; `problem` says why. */
  readonly header: CopyHeader | null
  readonly problem: string | null
  /** It is a broker's port, by the metadata, and has not answered. */
  readonly isSilentBroker?: boolean
}

export interface SurveyOptions {
  readonly config: BrokerConfig
  readonly keys: OpenedKeys
  readonly logger: Logger
  /** Whether this node is stopped, and its metadata log is locked by the caller. */
  readonly isStopped: boolean
  readonly addresses: readonly Address[]
  readonly paths: readonly string[]
}

export interface Survey {
  readonly results: readonly SurveyResult[]
  /** The addresses at which brokers have answered. */
  readonly brokers: readonly Address[]
  /** Null if no source has metadata. */
  readonly newest: { readonly source: string; readonly copy: MetadataCopy } | null
}

interface Target {
  readonly nodeId: number | null
  readonly address: Address
  readonly isBroker?: boolean
}

export function survey(options: SurveyOptions): Promise<Survey> {
  return new Surveyor(options).run()
}

class Surveyor {
  readonly #options: SurveyOptions
  readonly #results = new Map<string, SurveyResult>()
  readonly #brokers: Address[] = []
  #newest: Survey['newest'] = null

  constructor(options: SurveyOptions) {
    this.#options = options
  }

  async run(): Promise<Survey> {
    const { config, logger, isStopped, paths } = this.#options
    const { nodeId, logDirs } = config
    if (isStopped) await this.#inspect(metadataLogPath(config), { nodeId }, () => ownLog(config))
    if (config.isBroker)
      await this.#inspect(logDirs.join(), { nodeId }, () => storedCopy(config, logger))
    for (const id of brokerIdsOf(nodeId, brokersPerNodeMax).slice(1)) {
      const own = { nodeId: id, logDirs: logDirs.map((directory) => brokerFolder(directory, id)) }
      const copy = await storedCopy(own, logger)
      if (copy.header.directoryIds.length === 0) continue
      await this.#inspect(own.logDirs.join(), own, () => Promise.resolve(copy))
    }
    for (const path of paths)
      await this.#inspect(path, { nodeId: null }, () => copyAtPath(path, logger))
    // A newer copy may name more nodes.
    for (let targets = this.#unqueried(); targets.length > 0; targets = this.#unqueried()) {
      await forEachLimited(targets, concurrentFetchesMax, async (target) => {
        const { address } = target
        await this.#inspect(addressText(address), target, () => this.#fetch(address))
        const { header } = this.#results.get(addressText(address)) ?? {}
        if (header?.directoryIds.length) this.#brokers.push(address)
      })
    }
    return {
      results: [...this.#results.values()],
      brokers: this.#brokers,
      newest: this.#newest,
    }
  }

  #unqueried(): Target[] {
    const { config, addresses, isStopped } = this.#options
    const ownPort = config.controllerListeners[0]?.port ?? 0
    const image = this.#newest === null ? emptyImage : imageOfCopy(this.#newest.copy)
    const isOwnStopped = (id: number | null) =>
      isStopped && image.brokers.get(id ?? -1)?.parentNodeId === config.nodeId
    const all: Target[] = [
      ...[...addresses, ...config.bootstrapServers].map((address) => ({ nodeId: null, address })),
      ...[...config.staticVoters].map(([nodeId, address]) => ({ nodeId, address })),
      ...nodesOf(image).filter(({ nodeId }) => !isOwnStopped(nodeId)),
      ...controllerEndpoints(config, ownPort).map((address) => ({
        nodeId: config.nodeId,
        address,
      })),
    ]
    const distinct = new Map(all.map((target) => [addressText(target.address), target]))
    return [...distinct]
      .filter(([source]) => !this.#results.has(source))
      .map(([, target]) => target)
      .filter(({ nodeId, address }) => address.port > 0 && !(isStopped && nodeId === config.nodeId))
  }

  /** An address may be a controller's or a broker's, and their keys may differ. */
  async #fetch(address: Address): Promise<MetadataCopy> {
    const { toControllers, toBrokers, ofControllers, ofBrokers } = this.#options.keys
    try {
      return await fetchMetadataCopy(address, toControllers)
    } catch (error) {
      if (ofControllers === ofBrokers) throw error
      return fetchMetadataCopy(address, toBrokers)
    }
  }

  async #inspect(
    source: string,
    { nodeId, isBroker = false }: Omit<Target, 'address'>,
    read: () => Promise<MetadataCopy>,
  ) {
    try {
      const copy = await read()
      const { header } = copy
      this.#results.set(source, { source, nodeId: header.nodeId, header, problem: null })
      const isNewest = this.#newest === null || compareCopies(header, this.#newest.copy.header) > 0
      if (header.offset >= 0 && isNewest) this.#newest = { source, copy }
    } catch (error) {
      const { message } = error as Error
      const problem = message.includes('ECONNREFUSED') ? 'nothing listens there' : message
      this.#results.set(source, {
        source,
        nodeId,
        header: null,
        problem,
        isSilentBroker: isBroker,
      })
    }
  }
}

function nodesOf({ brokers, controllers }: MetadataImage): Target[] {
  return [
    ...[...controllers.values()].map(({ id, endpoints }) => ({
      nodeId: id,
      address: endpoints[0],
    })),
    ...[...brokers.values()].map((broker) => ({
      nodeId: broker.id,
      address: grpcAddress(broker),
      isBroker: true,
    })),
  ].flatMap(({ address, ...node }) => (address ? [{ ...node, address }] : []))
}

async function ownLog(config: BrokerConfig): Promise<MetadataCopy> {
  const { nodeId, metadataLogDir } = config
  const folder = metadataLogPath(config)
  const next = await readCopyFile(nodeDisk, join(folder, nextQuorumFile))
  if (next !== null) return next
  const { image, epoch, voters, isDamaged } = await readStoredLog(new NodeRaftDirectory(folder))
  const { directoryId = '' } = (await readMetaProperties(nodeDisk, metadataLogDir)) ?? {}
  const voter = isDamaged || voters.length === 0 ? '' : voterId(nodeId, directoryId)
  return copyOf(image, { nodeId, epoch, voter, voters })
}

/** A broker's log directory, or a copy that was taken from one. */
export async function copyAtPath(path: string, logger: Logger): Promise<MetadataCopy> {
  const isDirectory = (await nodeDisk.status(path))?.kind === 'directory'
  const copy = isDirectory
    ? await storedCopy({ nodeId: -1, logDirs: [path] }, logger)
    : await readCopyFile(nodeDisk, path)
  if (copy !== null && copy.header.offset >= 0) return copy
  throw new Error(isDirectory ? `it has no ${brokerCopyFile}` : 'it does not exist')
}
