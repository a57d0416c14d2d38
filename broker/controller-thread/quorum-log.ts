// Creates the node's metadata log, a member of the Raft quorum, with the node's configuration,
// disk, clocks and logger.

import type { Logger } from '@samsa/base/logger'
import type { MetadataImage } from '@samsa/controller/image'
import { type QuorumEvents, RaftMetadataLog } from '@samsa/controller/quorum/raft-metadata-log'
import {
  givingUp,
  parseQuorumId,
  type QuorumIdentity,
  quorumId,
  replaces,
} from '@samsa/controller/recovery/quorum-id'
import { type Address, addressText } from '@samsa/proto/address'
import type { NodeCredentials } from '@samsa/proto/grpc/credentials'
import { defaultRaftOptions } from '@samsa/raft/core/options'
import { NodeRaftDirectory } from '@samsa/raft/driver/node-directory'
import { systemClock as raftClock } from '@samsa/raft/driver/system-clock'
import type { BrokerConfig } from '../config/broker-config.ts'
import { isLoopback } from '../config/checks.ts'
import { ConfigError } from '../config/value.ts'
import { metadataLogPath } from '../node/metadata-log-path.ts'
import type { GrpcServer } from '../peer/grpc-server.ts'
import { PeerWarnings } from '../peer/peer-warnings.ts'
import { systemClock } from '../runtime/system-time.ts'
import { LeasedRaftDirectory, type WriteLease } from './leased-raft-directory.ts'

export interface QuorumLogOptions {
  readonly config: BrokerConfig
  readonly directoryId: string
  readonly image: () => MetadataImage
  readonly quorum: () => QuorumIdentity
  /** Called, perhaps many times, once a recovered quorum is known to have replaced this one. */
  readonly onReplaced: (by: QuorumIdentity) => void
  /** The address at which other controllers reach this one. */
  readonly ownAddress: () => Address
  /** Called when damaged files were found; they are restored from the other voters. */
  readonly onDamage: () => void
  readonly onFault: (error: Error) => void
  readonly logger: Logger
  readonly credentials: NodeCredentials
  readonly isNode: GrpcServer['isNode']
  /** The lease on the log's directory; null until that is locked, and without lease support. */
  readonly lease: () => WriteLease | null
}

/** Brokers and voters call again every 500 ms, over connections that wait as long. */
const listenMs = 2_000

export function makeQuorumLog(options: QuorumLogOptions): RaftMetadataLog {
  const { config, directoryId, image, ownAddress } = options
  const { nodeId } = config
  const voters = [...config.staticVoters].map(([id, address]) => ({ nodeId: id, ...address }))
  // A cluster on one machine is mostly a trial, whose first start must be quick.
  const isLocal = config.controllerListeners.every(({ host }) => isLoopback(host))
  return new RaftMetadataLog({
    nodeId,
    directoryId,
    directory: new LeasedRaftDirectory(
      new NodeRaftDirectory(metadataLogPath(config)),
      options.lease,
    ),
    voters: config.foundsAlone ? [{ nodeId, host: '127.0.0.1', port: 0 }] : voters,
    bootstrapServers: config.bootstrapServers,
    autoJoin: config.controllerQuorumAutoJoinEnable,
    ownAddress,
    clusterId: () => quorumId(options.quorum()),
    foundedAtMs: () => (image().offset < 0 ? null : image().foundedAtMs),
    listenMs: config.isBroker && isLocal ? 0 : listenMs,
    registeredAddress: (id) => image().controllers.get(id)?.endpoints[0] ?? null,
    credentials: options.credentials,
    isNode: options.isNode,
    clock: raftClock,
    nowMs: systemClock.nowMs,
    random: Math.random,
    events: quorumEvents(options),
    timing: timing(config),
  })
}

/** Several heartbeats per election timeout, so that a single late one causes no election. */
function timing({ electionTimeoutMinMs, electionTimeoutSpreadMs }: BrokerConfig) {
  const { heartbeatMs } = defaultRaftOptions
  return {
    heartbeatMs: Math.max(1, Math.min(heartbeatMs, Math.floor(electionTimeoutMinMs / 5))),
    electionTimeoutMinMs,
    electionTimeoutMaxMs: electionTimeoutMinMs + Math.max(1, electionTimeoutSpreadMs),
  }
}

function quorumEvents(options: QuorumLogOptions): QuorumEvents {
  const { config, logger, onDamage, quorum, onReplaced } = options
  const warnings = new PeerWarnings({
    clock: systemClock,
    logger,
    failing: 'another controller cannot be reached',
    working: 'another controller is reached again',
  })
  return {
    attempted: (peer, address, reason) =>
      reason === null
        ? warnings.worked(peer)
        : warnings.failed(peer, { address: addressText(address), reason }),
    met: (id) => {
      const other = parseQuorumId(id)
      if (replaces(other, quorum())) onReplaced(other)
    },
    forming: () => logger.info({}, 'waiting for the other controllers, to form a quorum'),
    founding: () => logger.info({}, 'founding the controller quorum'),
    remembered: (nodeIds) => {
      const message =
        `this controller has no metadata, and founds no cluster because node ${nodeIds.join()} ` +
        'remembers one. If no majority of its controllers is left, run samsa quorum recover. ' +
        givingUp
      if (config.isStandalone) options.onFault(new ConfigError(message))
      else logger.warn({}, message)
    },
    waiting: (asks) =>
      logger.info(
        { asks },
        'this controller has no part in a quorum yet, and waits to be added; ' +
          'the first of a new cluster is named in controller.quorum.voters or --initial-controllers',
      ),
    refused: (peer, reason) =>
      peer === null
        ? logger.warn({ peer, reason }, 'a controller refuses this one')
        : warnings.failed(peer, { reason: `it refuses this one: ${reason}` }),
    damaged: (what) => {
      onDamage()
      logger.error({ what }, 'the metadata log is damaged: its content comes from the others')
    },
    diskFull: (isFull) =>
      isFull
        ? logger.error({}, 'the disk of the metadata log is full: its writes wait for room')
        : logger.info({}, 'the disk of the metadata log has room again'),
    misjudged: ({ peer, silentMs, allowedSilenceMs }) =>
      logger.warn(
        { peer, silentMs: Math.round(silentMs), electionTimeoutMs: allowedSilenceMs },
        'a controller was slow, not dead: the election timeout grows for a while; check its CPU',
      ),
    quorumChanged: (voters) => logger.info({ voters }, 'the controller quorum has changed'),
  }
}
