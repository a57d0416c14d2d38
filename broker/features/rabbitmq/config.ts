// The broker configs of RabbitMQ's model.

import type { ConfigSection } from '../../config/catalog.ts'
import { atLeast } from '../../config/checks.ts'
import { int } from '../../config/definition.ts'

export const rabbitConfig: ConfigSection<{ readonly consumerTimeoutMs: number }> = {
  keys: () => [
    int('samsa.consumer.timeout.ms', 1_800_000, 'medium', {
      check: atLeast(0),
      dynamic: 'cluster-wide',
      effective: 'Time for a consumer of AMQP or STOMP to acknowledge a message; 0: no limit.',
    }),
  ],
  read: (values) => ({ consumerTimeoutMs: values.number('samsa.consumer.timeout.ms') }),
}
