// Where the set-up scripts put other brokers, clients and their suites.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDir } from './target.ts'

export type Part =
  | 'rabbitmq'
  | 'redis'
  | 'bullmq'
  | 'amqplib'
  | 'amqp091-go'
  | 'celery'
  | 'spring'
  | 'perf-test'
  | 'provisioners'
  | 'telegraf'
  | 'rabbitmqadmin'
  | 'mosquitto'
  | 'mqtt-suites'
  | 'serializers'
  | 'confluent-kafka-go'
  | 'debezium'
  | 'schemathesis'
  | 'proxy-senders'
  | (typeof rocketMqParts)[number]
  | (typeof tableParts)[number]

const tableParts = ['pyiceberg', 'duckdb', 'iceberg-java'] as const

const rocketMqParts = [
  'server',
  'client-4',
  'client-5',
  'spring-boot',
  'spring-cloud',
  'client-go',
  'proxy',
  'grpc-java',
  'grpc-python',
  'grpc-node',
] as const

type Setup = 'rabbit' | 'mqtt' | 'rocketmq' | 'schemas' | 'java' | 'rest' | 'tables'

export function setupOf(part: Part): Setup {
  if (tableParts.some((one) => one === part)) return 'tables'
  if (rocketMqParts.some((one) => one === part)) return 'rocketmq'
  if (part === 'schemathesis' || part === 'proxy-senders') return 'rest'
  if (part === 'debezium') return 'java'
  if (part === 'serializers' || part === 'confluent-kafka-go') return 'schemas'
  return part === 'mosquitto' || part === 'mqtt-suites' ? 'mqtt' : 'rabbit'
}

export function installed(part: Part, ...path: readonly string[]): string {
  return join(cacheDir, setupOf(part), part, ...path)
}

/** Written last, so that an interrupted installation is repeated. */
export function stampOf(part: Part): string {
  return installed(part, '.installed')
}

export function isInstalled(part: Part): boolean {
  return existsSync(stampOf(part))
}
