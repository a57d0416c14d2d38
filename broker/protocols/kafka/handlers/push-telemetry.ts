// PushTelemetry (key 72), version 0: receives the metrics of a client in OTLP (KIP-714). /metrics
// shows them while the client pushes, and for three push intervals afterwards.
// Differs from Kafka: gauges and sums are kept, histograms and summaries are ignored; the number of
// series per client and in all is limited, and more are dropped.

import { errorCodes } from '@samsa/proto/kafka/errors'
import { BrokerError, errorCodeOf } from '../../../runtime/errors.ts'
import { callerOf } from './get-telemetry-subscriptions.ts'
import type { Handler } from './handler.ts'

export const pushTelemetry: Handler<'pushTelemetry'> = async (request, { telemetry }, context) => {
  try {
    await telemetry.push(request, callerOf(context), context.signal)
    return { errorCode: errorCodes.NONE }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    return { errorCode: errorCodeOf(error) }
  }
}
