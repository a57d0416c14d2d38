// The tasks of `npm run suite`, `setup`, `bench` and `gen`: one row each, from which run-task.ts
// starts the task and writes `--help`.

export interface Task {
  readonly about: string
  /** Arguments of Node. The user's arguments follow them. */
  readonly args: readonly string[]
  /** Defaults: a variable that the user has set stays. */
  readonly env?: Readonly<Record<string, string>>
  /** The task answers `--help` itself. Any other would ignore the option, and start its work. */
  readonly hasHelp?: true
}

export interface TaskGroup {
  readonly about: string
  /** The task that runs if none is named. */
  readonly defaultTask?: string
  readonly tasks: Readonly<Record<string, Task>>
}

export const vitestMain = 'node_modules/vitest/vitest.mjs'

const script = (path: string, about: string): Task => ({ about, args: [path] })
const withHelp = (path: string, about: string): Task => ({ about, args: [path], hasHelp: true })

function conformanceRun(...paths: readonly string[]): string[] {
  return ['run', '--project', 'conformance', ...paths.map((path) => `test/conformance/${path}`)]
}

function conformance(folder: string, about: string): Task {
  return { about, args: [vitestMain, ...conformanceRun(folder)] }
}

const suites: TaskGroup['tasks'] = {
  clients: conformance('clients', 'third-party clients of Kafka, and the console in Chromium'),
  java: conformance('java', "Kafka's own tools and tests"),
  go: conformance('go', "franz-go's tests"),
  rabbit: conformance('rabbit', "RabbitMQ's behaviour, clients and tools"),
  mqtt: conformance('mqtt', "MQTT's standards and clients"),
  rocketmq: conformance('rocketmq', "RocketMQ's clients for Java and Go, Spring and mqadmin"),
  schemas: conformance('schemas', "the schema registry's API and clients"),
  rest: conformance('rest', "the HTTP API's OpenAPI document, senders and web pages"),
  tables: conformance('tables', "topics' tables in pyiceberg, DuckDB and Iceberg's Java library"),
  packages: conformance('packages', 'the npm packages, installed outside the checkout'),
  encryption: {
    about: 'the tests of logs and replicas, on encrypted segments',
    args: [vitestMain, 'run', '--project', 'encryption'],
  },
  month: conformance('month', 'an ordinary month of a cluster, and a rolling upgrade'),
  'exactly-once': {
    about: 'chained transactions and groups at full size, under kill -9',
    args: [
      vitestMain,
      ...conformanceRun(
        'go/transactions-under-kills.test.ts',
        'go/groups-under-kills.test.ts',
        'clients/transactional-copier.test.ts',
      ),
    ],
    env: { SAMSA_KGO_RUNS: '5', SAMSA_KGO_RECORDS: '100000', SAMSA_COPIER_RECORDS: '200000' },
  },
  cluster: {
    about: 'failover, voters and flipped bits of three nodes under load',
    args: ['scripts/in-sandbox.ts', 'vitest', ...conformanceRun('cluster')],
  },
  hostile: withHelp('scripts/test-hostile.ts', 'attacks on a node beside an honest client'),
  chart: conformance('chart', 'what Helm renders from the chart'),
  kube: {
    about: 'the chart and the operator on a real Kubernetes; arguments name scenarios',
    args: ['scripts/with-kube.ts', 'vitest', ...conformanceRun('kube')],
  },
}

const setups: TaskGroup['tasks'] = {
  clients: script('scripts/setup-clients.ts', "Kafka's third-party clients, Chromium and MinIO"),
  java: script('scripts/setup-java.ts', "Apache Kafka's jars, Debezium and PostgreSQL"),
  rabbit: script('scripts/setup-rabbit.ts', 'RabbitMQ, clients and tools; arguments choose some'),
  mqtt: script('scripts/setup-mqtt.ts', 'Mosquitto and three clients; arguments choose some'),
  rocketmq: script('scripts/setup-rocketmq.ts', 'RocketMQ and its clients; arguments choose some'),
  rest: script('scripts/setup-rest.ts', "schemathesis, and senders for Confluent's REST Proxy"),
  schemas: script('scripts/setup-schemas.ts', "Confluent's clients; arguments choose some"),
  tables: script('scripts/setup-tables.ts', 'pyiceberg, duckdb and java; arguments choose some'),
}

const benches: TaskGroup['tasks'] = {
  kafka: withHelp('bench/run.ts', 'side by side with Apache Kafka'),
  interfaces: withHelp(
    'bench/interfaces/run.ts',
    'each protocol, the client, commands, the console',
  ),
  rabbit: withHelp('bench/rabbit.ts', "PerfTest beside RabbitMQ's quorum queues; a backlog"),
  declarations: withHelp('bench/declarations.ts', 'declaring and binding queues, beside RabbitMQ'),
  mqtt: withHelp('bench/mqtt.ts', 'publishers, subscribers and idle clients, beside Mosquitto'),
  rocketmq: withHelp('bench/rocketmq.ts', "RocketMQ's benchmark classes, beside RocketMQ"),
  'test-start': withHelp('bench/test-start.ts', 'from startSamsa() to a record, beside Kafka'),
  jobs: withHelp('bench/jobs.ts', 'adding and running jobs, beside BullMQ on Redis'),
  schemas: withHelp('bench/schemas.ts', 'look-ups, loading, memory and validation of schemas'),
  tiered: {
    about: 'uploads, reads from the bucket, a replaced broker and memory, on MinIO',
    args: ['--expose-gc', '--initial-old-space-size=64', 'bench/tiered.ts'],
    hasHelp: true,
  },
  tables: withHelp('bench/tables.ts', 'filling a table: its cost, and what producers notice'),
  mirror: withHelp('bench/mirror.ts', 'how fast a mirror catches up with Apache Kafka'),
  held: withHelp('bench/held-records.ts', 'cost and lateness of delayed records'),
  scale: withHelp('bench/scale.ts', 'many partitions, topics, consumers and groups'),
  growth: withHelp('bench/growth.ts', 'ten times as many topics, queues, sessions, users and more'),
  limits: withHelp('bench/limits.ts', 'queues, sessions, groups and more, until a node refuses'),
  heap: withHelp('bench/heap.ts', "a broker's heap for each partition, user, ACL and more"),
  failover: withHelp('bench/failover/run.ts', "each client's wait in restarts, kills and freezes"),
  cores: withHelp('bench/cores.ts', 'several brokers in each node, beside one'),
  balance: withHelp('bench/balance.ts', 'a skewed load, before and after the cluster spreads it'),
  capacity: withHelp('bench/capacity.ts', 'the highest rate with a p99 under 50 ms, beside Kafka'),
  fetch: withHelp('bench/fetch-sessions.ts', 'fetch sessions with thousands of partitions'),
  tls: withHelp('bench/tls.ts', 'the cost of TLS'),
  authorization: withHelp('bench/authorization.ts', 'the cost of ACLs'),
  compaction: withHelp('bench/compaction.ts', "memory and producers' latency during compaction"),
}

const generators: TaskGroup['tasks'] = {
  sources: script('scripts/gen.ts', 'pages, gRPC modules, resource definitions and the dashboard'),
  manifests: script('scripts/gen-manifests.ts', 'manifests/, from the chart; needs Helm'),
  screenshot: script('scripts/gen-screenshot.ts', "the README's picture; needs Chromium (3 min)"),
  vectors: script('scripts/gen-vectors.ts', "messages as Kafka's classes encode them"),
  rights: script('scripts/gen-rights.ts', "Kafka's responses for every API and principal"),
  assignments: script('scripts/gen-assignments.ts', "the results of Kafka's assignors"),
  'released-data': script('scripts/gen-released-data.ts', 'archives of what a release has stored'),
}

export const taskGroups: Readonly<Record<string, TaskGroup>> = {
  suite: { about: 'Runs a test suite. Options go to vitest.', tasks: suites },
  setup: { about: 'Installs what suites and benches need beside Node and npm.', tasks: setups },
  bench: { about: 'Measures Samsa on this machine.', defaultTask: 'kafka', tasks: benches },
  gen: { about: 'Writes generated files.', defaultTask: 'sources', tasks: generators },
}
