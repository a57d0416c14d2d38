// Tells Samsa's configs of queues and groups from those that Kafka 4.3.1 has too.

const own =
  /^(queue\.|message\.ttl\.ms|delivery\.|errors\.deadletterqueue\.|share\.(filter|priority\.enable|release\.backoff\.)|group\.share\.max\.release\.backoff\.ms|(consumer|share|streams)\.assignor\.offload\.enable)/
const ofFeatures =
  /^(samsa\.(balance|mqtt|schema|rocketmq|table)\.|table\.|confluent\.(key|value)\.|rocketmq\.|share\.(paused|rate\.|(key\.)?concurrency\.|delivery\.order|retry\.delays|record\.lock\.mode|(delivery\.count\.limit|partition\.max\.record\.locks)\.enable))/
/** Kafka has these from 4.4 on. */
const newer = /^sasl\.oauthbearer\.allow\.unverified\./

export function isOwnConfigName(name: string): boolean {
  return own.test(name) || ofFeatures.test(name) || newer.test(name)
}
