// Tells Samsa's configs of queues and groups from those that Kafka 4.3.1 has too.

import { finalizedBy } from '@samsa/controller/config-features'

const own =
  /^(queue\.|message\.ttl\.ms|delivery\.|errors\.deadletterqueue\.|share\.(filter|priority\.enable|release\.backoff\.)|group\.share\.max\.release\.backoff\.ms|(consumer|share|streams)\.assignor\.offload\.enable)/

export function isOwnConfigName(name: string): boolean {
  return own.test(name) || finalizedBy(name) !== null
}
