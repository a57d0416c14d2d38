// Declares a conformance suite that needs tools from outside npm. If a tool is missing, the suite
// is skipped with a warning; in CI it fails instead, so that the gap cannot go unnoticed.

import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { beforeAll, describe } from 'vitest'
import { chromiumIsThere } from './browser.ts'
import { isInstalled, type Part, setupOf } from './installed.ts'
import { javaIsSetUp } from './java.ts'
import { postgresBinDir } from './postgres.ts'
import { streamsIsSetUp } from './streams-app.ts'
import {
  grpcurlPath,
  isCi,
  minioPath,
  prometheusDir,
  pythonPath,
  targetIsMosquitto,
  targetIsRabbitMq,
  targetIsRocketMq,
  targetKind,
} from './target.ts'

export type Tool =
  | 'chromium'
  | 'haproxy'
  | 'kcat'
  | 'python'
  | 'java'
  | 'streams'
  | 'go'
  | 'grpcurl'
  | 'minio'
  | 'prometheus'
  | 'postgres'
  | 'apt-cache'
  | 'namespaces'
  | Exclude<Part, 'perf-test'>

const installedPart = (part: Part) => ({
  isThere: () => isInstalled(part),
  howToGet: `npm run setup -- ${setupOf(part)} ${part}`,
})

const toolChecks: Record<Tool, { isThere: () => boolean; howToGet: string }> = {
  chromium: { isThere: chromiumIsThere, howToGet: 'npm run setup -- clients' },
  haproxy: { isThere: () => runs('haproxy', ['-v']), howToGet: 'npm run setup -- clients' },
  kcat: { isThere: () => runs('kcat', ['-V']), howToGet: 'npm run setup -- clients' },
  python: { isThere: () => existsSync(pythonPath), howToGet: 'npm run setup -- clients' },
  java: {
    isThere: () => javaIsSetUp() && runs('java', ['-version']),
    howToGet: 'install Java 25 and Maven, then npm run setup -- java',
  },
  streams: { isThere: streamsIsSetUp, howToGet: 'npm run setup -- java' },
  grpcurl: { isThere: () => runs(grpcurlPath, ['-version']), howToGet: 'npm run setup -- clients' },
  minio: { isThere: () => existsSync(minioPath), howToGet: 'npm run setup -- clients' },
  prometheus: { isThere: () => existsSync(prometheusDir), howToGet: 'npm run setup -- clients' },
  postgres: { isThere: () => postgresBinDir() !== undefined, howToGet: 'npm run setup -- java' },
  debezium: { isThere: () => isInstalled('debezium'), howToGet: 'npm run setup -- java' },
  go: { isThere: () => runs('go', ['version']), howToGet: 'install Go' },
  'apt-cache': {
    isThere: packageIndexIsThere,
    howToGet: 'run on Debian or Ubuntu after apt-get update',
  },
  namespaces: {
    isThere: () => runs('unshare', ['--net', 'ip', 'link', 'set', 'lo', 'up']),
    howToGet: 'run as root on Linux, with util-linux and iproute2',
  },
  rabbitmq: installedPart('rabbitmq'),
  redis: installedPart('redis'),
  bullmq: installedPart('bullmq'),
  amqplib: installedPart('amqplib'),
  'amqp091-go': installedPart('amqp091-go'),
  celery: installedPart('celery'),
  spring: installedPart('spring'),
  provisioners: installedPart('provisioners'),
  telegraf: installedPart('telegraf'),
  rabbitmqadmin: installedPart('rabbitmqadmin'),
  mosquitto: installedPart('mosquitto'),
  'mqtt-suites': installedPart('mqtt-suites'),
  schemathesis: installedPart('schemathesis'),
  'proxy-senders': installedPart('proxy-senders'),
  serializers: installedPart('serializers'),
  'confluent-kafka-go': installedPart('confluent-kafka-go'),
  server: installedPart('server'),
  'client-4': installedPart('client-4'),
  'client-5': installedPart('client-5'),
  'spring-boot': installedPart('spring-boot'),
  'spring-cloud': installedPart('spring-cloud'),
  'client-go': installedPart('client-go'),
  proxy: installedPart('proxy'),
  'grpc-java': installedPart('grpc-java'),
  'grpc-python': installedPart('grpc-python'),
  'grpc-node': installedPart('grpc-node'),
  pyiceberg: installedPart('pyiceberg'),
  duckdb: installedPart('duckdb'),
  'iceberg-java': installedPart('iceberg-java'),
}

export function conformanceSuite(name: string, tools: readonly Tool[], body: () => void): void {
  const isOther = targetIsRabbitMq() || targetIsMosquitto() || targetIsRocketMq()
  const isKafka = !isOther && targetKind() === 'kafka'
  const needed: Tool[] = isKafka ? [...tools, 'java'] : [...tools]
  const missing = needed.filter((tool) => !toolChecks[tool].isThere())
  if (missing.length === 0) {
    describe(name, body)
    return
  }
  const reasons = missing
    .map((tool) => `${tool} is missing (${toolChecks[tool].howToGet})`)
    .join(', ')
  if (!isCi()) {
    console.warn(`\n*** SKIPPED: ${name}: ${reasons} ***\n`)
    describe.skip(`${name} [${reasons}]`, body)
    return
  }
  describe(name, () => {
    beforeAll(() => {
      throw new Error(`CI may not skip this suite: ${reasons}`)
    })
    body()
  })
}

function runs(command: string, args: readonly string[]): boolean {
  return spawnSync(command, [...args], { stdio: 'ignore' }).status === 0
}

function packageIndexIsThere(): boolean {
  const stats = spawnSync('apt-cache', ['stats'], { encoding: 'utf8' })
  // Without package lists, the index holds at most the installed packages.
  return /Normal packages: [1-9]\d{4}/.test(stats.stdout ?? '')
}
