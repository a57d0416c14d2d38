// The broker configs of RabbitMQ's model.

import type { ConfigSection } from '../../config/catalog.ts'
import { accepts, atLeast } from '../../config/checks.ts'
import { int, string } from '../../config/definition.ts'

export interface RabbitConfig {
  readonly consumerTimeoutMs: number
  readonly consoleUrl: string | null
}

const webUrl = accepts('an http or https URL', (value) => {
  if (typeof value !== 'string') return undefined
  const url = URL.parse(value)
  if (url !== null && /^https?:$/.test(url.protocol) && url.username === '') return undefined
  return 'write a URL without a user, such as https://console.example.com/'
})

export const rabbitConfig: ConfigSection<RabbitConfig> = {
  keys: () => [
    int('samsa.consumer.timeout.ms', 1_800_000, 'medium', {
      check: atLeast(0),
      dynamic: 'cluster-wide',
      effective:
        'Time within which an AMQP or STOMP consumer must acknowledge a message; 0 means no limit.',
    }),
    string('samsa.console.url', null, 'low', {
      check: webUrl,
      effective: "Where a management listener sends browsers, which look for RabbitMQ's UI there.",
    }),
  ],
  read: (values) => ({
    consumerTimeoutMs: values.number('samsa.consumer.timeout.ms'),
    consoleUrl: values.string('samsa.console.url'),
  }),
}
