// GetTelemetrySubscriptions (key 71), version 0: the metrics that a client should push, and how
// often (KIP-714).
// Differs from Kafka: needs no plug-in, because /metrics shows the pushed metrics; the patterns of
// a subscription use RE2 syntax, and an invalid one matches no client.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { BrokerError } from '../../../runtime/errors.ts'
import type { Caller } from '../telemetry/client-telemetry.ts'
import type { Handler, RequestContext } from './handler.ts'

export const getTelemetrySubscriptions: Handler<'getTelemetrySubscriptions'> = async (
  { clientInstanceId },
  services,
  context,
) => {
  const { telemetry } = services
  try {
    const instance = await telemetry.subscribe(clientInstanceId, callerOf(context), context.signal)
    const { traits, subscription, subscriptionId } = instance
    return {
      errorCode: errorCodes.NONE,
      clientInstanceId: traits.clientInstanceId,
      subscriptionId,
      acceptedCompressionTypes: [...telemetry.acceptedCompressionTypes],
      pushIntervalMs: subscription.pushIntervalMs,
      telemetryMaxBytes: services.config().telemetryMaxBytes,
      deltaTemporality: true,
      requestedMetrics: [...subscription.metrics],
    }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    return {
      errorCode: errorCodes[error.kafkaError],
      clientInstanceId,
      subscriptionId: 0,
      acceptedCompressionTypes: [],
      pushIntervalMs: 0,
      telemetryMaxBytes: 0,
      deltaTemporality: false,
      requestedMetrics: [],
    }
  }
}

/** A client's properties, from its connection and its ApiVersions request. */
export function callerOf({ clientId, clientHost, connection }: RequestContext): Caller {
  return {
    clientId: clientId ?? '',
    softwareName: connection.client?.name ?? 'unknown',
    softwareVersion: connection.client?.version ?? 'unknown',
    sourceAddress: clientHost,
    sourcePort: connection.remotePort,
  }
}
