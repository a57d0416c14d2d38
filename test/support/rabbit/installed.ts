// Where `npm run setup:rabbit` puts RabbitMQ, its clients and their suites.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDir } from '../conformance/target.ts'

export type Part =
  | 'rabbitmq'
  | 'redis'
  | 'amqplib'
  | 'amqp091-go'
  | 'celery'
  | 'spring'
  | 'perf-test'

export function installed(part: Part, ...path: readonly string[]): string {
  return join(cacheDir, 'rabbit', part, ...path)
}

/** Written last, so that an interrupted installation is repeated. */
export function stampOf(part: Part): string {
  return installed(part, '.installed')
}

export function isInstalled(part: Part): boolean {
  return existsSync(stampOf(part))
}
