// Creates the server for client connections, with the dispatcher for their requests.

import type { Logger } from '@samsa/base/logger'
import { withinNetworks } from '@samsa/base/networks'
import { DecodeError } from '@samsa/proto/wire/errors'
import { refusedCertificate } from '../access/audit/event.ts'
import type { ListenerTls } from '../access/security/tls/listener-tls.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { isForAnyBroker } from '../config/node-brokers.ts'
import type { LogManager } from '../log/log-manager.ts'
import type { Connection, ConnectionService } from '../network/connection.ts'
import { ConnectionRates } from '../network/connection-rates.ts'
import { FrameError } from '../network/frame-reader.ts'
import type { ProtocolServer } from '../network/protocol-server.ts'
import { ProxyAcceptor } from '../network/proxy-acceptor.ts'
import { NetworkServer } from '../network/server.ts'
import {
  connectionsPossible,
  type DescriptorLimits,
  logFilesPossible,
} from '../node/descriptor-limits.ts'
import { UnansweredRefusal } from '../protocols/kafka/guards/guard.ts'
import { handlers } from '../protocols/kafka/handlers/registry.ts'
import { apiTable } from '../protocols/kafka/request/api-table.ts'
import {
  Dispatcher,
  InvalidRequestError,
  UnservedRequestError,
} from '../protocols/kafka/request/dispatcher.ts'
import { FastPathFetches } from '../protocols/kafka/request/fast-path/fetch.ts'
import { UnservedClients } from '../protocols/kafka/request/unserved-clients.ts'
import type { Services } from '../protocols/kafka/services.ts'
import type { TrafficMetrics } from '../protocols/shared/traffic-metrics.ts'
import { BrokerError } from '../runtime/errors.ts'
import { systemClock, systemTimers } from '../runtime/system-time.ts'

/** Kafka's Integer.MAX_VALUE, the default of several limits. */
const unlimited = 2 ** 31 - 1

/** The principal of clients without a certificate or credentials. */
const anonymous = 'User:ANONYMOUS'

export interface ClientServerOptions {
  readonly config: BrokerConfig
  /** By name of the encrypted listeners. */
  readonly tls: ReadonlyMap<string, ListenerTls>
  readonly services: Services
  /** By the names of their protocols. */
  readonly protocolServers: ReadonlyMap<string, ProtocolServer>
  readonly metrics: TrafficMetrics
  readonly logger: Logger
  readonly descriptors: DescriptorLimits
  /** Their limit follows the number of connections. */
  readonly logFiles: LogManager['openFiles']
}

export function makeClientServer(options: ClientServerOptions): NetworkServer {
  const { config, tls, services, metrics, logger, descriptors, logFiles } = options
  const lendToLogs = (sockets: number) => logFiles.limitTo(logFilesPossible(descriptors, sockets))
  lendToLogs(0)
  const unserved = new UnservedClients(logger)
  const serverOf = (listener: string) => {
    const protocol = config.listenerProtocols.get(listener)
    return protocol === undefined ? undefined : options.protocolServers.get(protocol)
  }
  const server: NetworkServer = new NetworkServer({
    listeners: config.listeners.map(({ listener, host, port }) => ({
      name: listener,
      host,
      port,
      isShared: config.values.layers.sharesPorts && isForAnyBroker(config, listener),
      proxy: makeProxyAcceptor(config, listener),
      tls: tls.get(listener)?.acceptor ?? null,
      principalOf: (socket) => tls.get(listener)?.principalOf(socket) ?? anonymous,
      server: serverOf(listener),
    })),
    backlog: config.socketListenBacklogSize,
    frameBytesMax: config.socketRequestMaxBytes,
    requestBytesMax: config.queuedMaxRequestBytes,
    budgets: config.memory.network,
    unread: services.unread,
    connectionsMax: () =>
      Math.min(services.config().maxConnections, connectionsPossible(descriptors, logFiles.count)),
    connectionsPerIpMax: (host) => {
      const { maxConnectionsPerIpOverrides, maxConnectionsPerIp } = services.config()
      return maxConnectionsPerIpOverrides.get(host) ?? maxConnectionsPerIp
    },
    connectionsPerListenerMax: (listener) =>
      services.config().listenerConnections.get(listener)?.connectionsMax ?? unlimited,
    rates: makeConnectionRates(services),
    idleMaxMs: config.connectionsMaxIdleMs,
    service: {
      overlaps: (frame) => dispatcher.overlaps(frame),
      heldBackMs: (frame, connection) => dispatcher.heldBackMs(frame, connection),
      serve: (request) => fastPathFetches.serve(request) ?? dispatcher.serve(request),
    } satisfies ConnectionService,
    monotonicMs: systemClock.monotonicMs,
    onSocketCount: lendToLogs,
    onConnectionOpened: (connection) => connectionOpened(services, connection),
    onConnectionClosed: (connection, cause) => {
      services.quotas.leave(connection, systemClock.monotonicMs())
      if (cause instanceof UnservedRequestError) unserved.report(connection, cause)
      else connectionClosed(logger, connection, cause)
    },
    onConnectionRefused: ({ by, ...refused }) => {
      if (by === 'tls') services.audit.record(refusedCertificate(refused))
      else services.audit.record({ event: 'denied', principal: '', ...refused })
    },
  })
  const shared = { services, pool: server.pool, observer: metrics }
  const dispatcher = new Dispatcher({ ...shared, apis: apiTable(handlers) })
  const fastPathFetches = new FastPathFetches(shared)
  return server
}

function makeProxyAcceptor(config: BrokerConfig, listener: string): ProxyAcceptor | undefined {
  const trusted = config.proxyListeners.get(listener)
  return trusted && new ProxyAcceptor({ isTrusted: withinNetworks(trusted), timers: systemTimers })
}

function makeConnectionRates(services: Services): ConnectionRates {
  const limited = (rate: number | null) => (rate === null || rate >= unlimited ? null : rate)
  return new ConnectionRates({
    ofNode: () => limited(services.config().maxConnectionCreationRate),
    ofListener: (listener) =>
      limited(services.config().listenerConnections.get(listener)?.creationRate ?? null),
    ofAddress: (host) => services.quotas.connectionRate(host),
    burstSeconds: services.config().quotaWindows.sampleSeconds,
  })
}

/** A client certificate counts as a log-in on listeners without SASL. */
function connectionOpened({ logIn, audit }: Services, connection: Connection): void {
  logIn.onOpened(connection)
  const { principal, remoteHost: host, listener } = connection
  if (principal === anonymous || logIn.sessionOf(connection) !== undefined) return
  audit.record({ event: 'log-in', mechanism: 'SSL', principal, host, listener })
}

/** Protocol errors and disconnects of clients are logged at debug; other errors are bugs. */
function connectionClosed(
  logger: Logger,
  { remoteHost, client }: Connection,
  cause: Error | null,
): void {
  if (cause === null) return
  const fields = { remoteHost, client, error: cause }
  if (isClientsFault(cause)) logger.debug(fields, 'connection closed for its own fault')
  else logger.error(fields, 'a request failed unexpectedly; its connection was closed')
}

function isClientsFault(cause: Error): boolean {
  return (
    cause instanceof DecodeError ||
    cause instanceof FrameError ||
    cause instanceof InvalidRequestError ||
    cause instanceof BrokerError ||
    cause instanceof UnansweredRefusal ||
    'syscall' in cause
  )
}
