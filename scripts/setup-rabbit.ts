// Installs into .cache/rabbit what `npm run suite -- rabbit` and `npm run bench -- rabbit` need:
// RabbitMQ itself, its clients with their own suites, Spring Boot, PerfTest, Ansible, Telegraf and
// rabbitmqadmin 2. Arguments choose parts. Idempotent: leaves alone what is there. Nothing that
// ships needs any of it.

import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { repositoryDir } from '../test/support/conformance/target.ts'
import {
  copyDependencies,
  copyGoModule,
  installFromCondaForge,
  installParts,
  installPython,
  maven,
  must,
  type Recipe,
  replaceIn,
  unpack,
} from './setup-commands.ts'

const springPom = join(repositoryDir, 'test/java/spring/pom.xml')
const pythonSuites = ['kombu==5.7.0', 'celery==5.7.0']
const pythonPackages = [
  ...pythonSuites,
  'pytest==8.4.2',
  'pytest-timeout==2.4.0',
  'pytest-rerunfailures==16.7',
  'pytest-subtests==0.15.0',
  'redis==8.2.1',
  'pydantic==2.14.4',
  'stomp.py==9.0.0',
]

const provisioners = ['ansible==15.1.0', 'amqpstorm==3.1.4', 'requests==2.34.2']

const parts: Recipe[] = [
  ['rabbitmq', 'rabbitmq-server=4.2.5', installFromCondaForge],
  // Celery's suite keeps its results there.
  ['redis', 'redis-server', installFromCondaForge],
  ['bullmq', 'bullmq@6.9.0 ioredis@6.2.0', installFromNpm],
  // Later packages come without their tests.
  ['amqplib', 'amqplib@0.10.9 mocha@12.0.3', installAmqplib],
  ['amqp091-go', 'github.com/rabbitmq/amqp091-go@v1.17.0', installGoClient],
  ['celery', pythonPackages.join(' '), installCelery],
  ['spring', readFileSync(springPom, 'utf8'), (dir) => copyDependencies(dir, springPom)],
  ['perf-test', 'com.rabbitmq:perf-test:2.22.1', installPerfTest],
  ['provisioners', provisioners.join(' '), (dir) => installPython(dir, provisioners, [])],
  ['telegraf', 'github.com/influxdata/telegraf@v1.37.2', installTelegraf],
  ['rabbitmqadmin', 'rabbitmqadmin@2.35.0', installCrate],
]

function installFromNpm(dir: string, wanted: string): void {
  mkdirSync(dir, { recursive: true })
  must('npm', ['install', '--silent', '--no-audit', '--prefix', dir, ...wanted.split(' ')], dir)
}

/** The current release ships no tests. This one's own mocha does not load on Node 26. */
function installAmqplib(dir: string, both: string): void {
  const [wanted = '', mocha = ''] = both.split(' ')
  mkdirSync(dir, { recursive: true })
  must('npm', ['pack', '--silent', '--pack-destination', dir, wanted], dir)
  unpack(join(dir, `${wanted.replace('@', '-')}.tgz`), dir)
  must(
    'npm',
    ['install', '--silent', '--ignore-scripts', '--no-audit', '--prefix', dir, mocha],
    dir,
  )
}

function installGoClient(dir: string, wanted: string): void {
  copyGoModule(dir, wanted)
  // Three tests would pass without checking anything on another product.
  replaceIn(join(dir, 'integration_test.go'), /== "RabbitMQ"/g, '!= ""')
  // It closes connections by the management API: that of the test's broker, not the usual port's.
  const http = join(dir, 'internal/utils/http.go')
  replaceIn(http, /"http:\/\/localhost:.*?\/api/g, 'os.Getenv("MANAGEMENT_URL")+"/api')
  replaceIn(http, /^import \(/m, '$&\n"os"')
  must('go', ['mod', 'download'], dir)
}

/** Only the plugins that the test needs: all of them are thousands of packages to compile. */
function installTelegraf(dir: string, wanted: string): void {
  const tags = 'custom,inputs.rabbitmq,outputs.file,serializers.json'
  const command = wanted.replace('@', '/cmd/telegraf@')
  must('go', ['install', '-tags', tags, command], repositoryDir, { GOBIN: dir })
}

/** Unoptimized, which compiles several times as fast. */
function installCrate(dir: string, wanted: string): void {
  const args = ['install', '--quiet', '--locked', '--debug', '--root', dir, wanted]
  must('cargo', args, repositoryDir, { CARGO_PROFILE_DEV_DEBUG: '0' })
}

function installCelery(dir: string): void {
  installPython(dir, pythonPackages, pythonSuites)
  // Two tests reset a flag after they send the task that sets it, so a quick delivery fails them.
  const late = /^( +res = \w+\.delay\(\)\n)( +assertion_result = False\n)/gm
  replaceIn(join(dir, 'celery/t/integration/test_tasks.py'), late, '$2$1')
}

function installPerfTest(dir: string, wanted: string): void {
  for (const artifact of [wanted, `${wanted}:pom`]) {
    maven(dir, 'dependency:copy', `-Dartifact=${artifact}`, '-Dmdep.stripVersion')
  }
  copyDependencies(dir, join(dir, 'perf-test.pom'))
}

installParts(parts, process.argv.slice(2))
