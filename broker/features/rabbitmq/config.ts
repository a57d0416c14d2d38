// The broker configs of RabbitMQ's model.

import type { ConfigSection } from '../../config/catalog.ts'
import { atLeast } from '../../config/checks.ts'
import { int } from '../../config/definition.ts'

export const rabbitConfig: ConfigSection<{ readonly consumerTimeoutMs: number }> = {
  keys: () => [
    int('samsa.consumer.timeout.ms', 1_800_000, 'medium', {
      check: atLeast(0),
      dynamic: 'cluster-wide',
      effective:
        'Time within which an AMQP or STOMP consumer must acknowledge a message; 0 means no limit.',
    }),
  ],
  read: (values) => ({ consumerTimeoutMs: values.number('samsa.consumer.timeout.ms') }),
}
