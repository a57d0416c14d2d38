// Metrics of the calls of applications, read when they are scraped.

import { countersIn, gaugesIn, type MetricsRegistry } from '../../runtime/prometheus.ts'
import type { Dispatcher } from './calls/dispatcher.ts'

export function registerGrpcMetrics(registry: MetricsRegistry, dispatcher: Dispatcher): void {
  countersIn(registry)(
    'samsa_grpc_calls_total',
    'Calls of the gRPC API that this broker has begun to serve.',
    ['method'],
    () => dispatcher.served,
  )
  gaugesIn(registry)(
    'samsa_grpc_open_streams',
    'Streaming calls of the gRPC API that this broker serves or relays.',
    () => dispatcher.streamCount,
  )
}
