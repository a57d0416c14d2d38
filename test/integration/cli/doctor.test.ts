// `samsa doctor` on real nodes: it finds a planted risk, and the command that it names removes it.

import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { diagnose } from '@samsa/doctor/diagnose'
import { Cluster } from '@samsa/kafka-client/cluster'
import { GroupMember } from '@samsa/kafka-client/groups/group-member'
import { resetOffsets } from '@samsa/kafka-client/groups/groups'
import { makeAuthority, makeLeaf } from '@samsa/proto/key-stores/issue'
import { encodeBatch } from '@samsa/proto/record/batch-builder'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { runSamsaAt, samsaOutput } from '../../support/cli/run-cli.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { checksThat, doctorAt, findingOf, fixOf, namesIn } from '../../support/doctor.ts'
import { startTestNode, type TestNode } from '../../support/node.ts'
import { startThreeNodes } from '../../support/replica/three-nodes.ts'
import { NodeFiles } from '../../support/tls/node-certificates.ts'
import { TlsNodes } from '../../support/tls/tls-nodes.ts'
import { initializedClient } from '../../support/transactional-client.ts'

const eventually = { timeout: 60_000, interval: 200 }
const dayMs = 86_400_000
const dir = mkdtempSync(join(tmpdir(), 'samsa-doctor-'))
afterAll(() => rmSync(dir, { recursive: true }))

const commandsAt =
  (port: () => number) =>
  (line: string, input = '') =>
    samsaOutput(port(), line.split(' '), { input })

async function ownNode(...configs: string[]) {
  const node = await startTestNode(configs)
  onTestFinished(() => node.close())
  return { node, samsa: commandsAt(() => node.port) }
}

function clientOf(port: number): Cluster {
  const stop = new AbortController()
  const bootstrap = [{ host: '127.0.0.1', port }]
  const cluster = new Cluster({ bootstrap, requestTimeoutMs: 30_000, signal: stop.signal })
  onTestFinished(() => {
    stop.abort()
    cluster.close()
  })
  return cluster
}

describe('a single node', () => {
  let node: TestNode
  const samsa = commandsAt(() => node.port)
  const run = (line: string) => runSamsaAt(node.port, line.split(' '))
  beforeAll(async () => {
    node = await startTestNode([
      'transaction.state.log.replication.factor=1',
      'transaction.state.log.min.isr=1',
      'transaction.state.log.num.partitions=1',
      // With verification on, a transaction cannot hang.
      'transaction.partition.verification.enable=false',
    ])
    await samsa('topic create orders')
  })
  afterAll(() => node.close())

  it('has single replicas and no backup, and all checks run', async () => {
    const diagnosis = await diagnose(clientOf(node.port))
    expect(diagnosis.findings.filter(({ check }) => check !== 'disks')).toMatchObject([
      { id: 'single-replica', severity: 'warning', subjects: [{ kind: 'topic', name: 'orders' }] },
      { id: 'no-backup', severity: 'warning' },
      { id: 'no-spare-voter', severity: 'info' },
    ])
    expect(diagnosis.checks.flatMap(({ notChecked }) => notChecked)).toEqual([])
  })

  it('ends with 1 from the chosen severity on, and with 2 for a wrong option', async () => {
    const plain = await run('doctor --strict')
    expect(plain.code).toBe(0)
    expect(plain.stdout).toMatch(/^WARNING single-replica .*\n  1 topic has a single replica/)
    const failed = await run('doctor --fail-on warning --skip disks')
    expect([failed.code, failed.stderr]).toEqual([1, 'samsa: found: single-replica, no-backup\n'])
    expect(
      (await run('doctor --fail-on warning --skip backup,disks --skip replication')).code,
    ).toBe(0)
    expect((await run('doctor --skip bakcup')).code).toBe(2)
  })

  it('finds an MQTT rule whose topic was deleted', async () => {
    await samsa('topic create telemetry')
    await samsa('mqtt add-rule sensors/# telemetry')
    await samsa('topic delete telemetry')
    const diagnosis = await doctorAt(node.port)
    expect(namesIn(diagnosis, 'rule-without-topic')).toEqual(['sensors/#'])
    expect((await run('doctor')).code).toBe(1)
    await samsaOutput(node.port, fixOf(diagnosis, 'rule-without-topic'))
    expect(checksThat(await doctorAt(node.port), 'passed')).toContain('mqtt-rules')
  })

  it('finds a hanging transaction, and not one that its coordinator knows', async () => {
    const client = await node.connect()
    const honest = await initializedClient('honest', { connect: async () => client }, client)
    await honest.produce('orders', 0, 'open')
    expect(checksThat(await doctorAt(node.port), 'passed')).toContain('transactions')
    const record = { key: null, value: null, timestampMs: Date.now() - 3_600_000 }
    const producer = { producerId: 77_777, producerEpoch: 0, baseSequence: 0 }
    const records = encodeBatch([record], { ...producer, isTransactional: true })
    const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
    await client.send('produce', 11, {
      transactionalId: 'x',
      acks: -1,
      timeoutMs: 30_000,
      topicData,
    })
    const diagnosis = await doctorAt(node.port)
    expect(findingOf(diagnosis, 'transaction-hanging')?.subjectCount).toBe(1)
    await samsaOutput(node.port, fixOf(diagnosis, 'transaction-hanging'))
    expect(checksThat(await doctorAt(node.port), 'passed')).toContain('transactions')
    expect(await honest.commit()).toBe('NONE')
  })

  it('tells groups that are stalled, idle, too late and up to date apart', async () => {
    const cluster = clientOf(node.port)
    for (const topic of ['jobs', 'former']) await samsa(`produce ${topic}`, 'a\n'.repeat(10))
    const commit = (groupId: string, offset: number, topic = 'jobs') =>
      resetOffsets(cluster, groupId, [{ topic, partition: 0, offset }])
    for (const [groupId, offset] of Object.entries({ stalled: 5, done: 10, idle: 5, late: 0 })) {
      await commit(groupId, offset)
    }
    await commit('done', 0, 'former')
    await samsa('topic trim jobs --before 2')
    const timeouts = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 }
    const options = { topics: ['jobs'], instanceId: null, onRebalance() {}, ...timeouts }
    const [stalled, done] = [
      new GroupMember(cluster, { groupId: 'stalled', ...options }),
      new GroupMember(cluster, { groupId: 'done', ...options }),
    ]
    for (const member of [stalled, done]) await member.join()
    const diagnosis = await doctorAt(node.port, '--observe', '100ms')
    expect(findingOf(diagnosis, 'group-stalled')?.subjects).toEqual([
      { kind: 'group', name: 'stalled', detail: '5 records waiting in jobs-0' },
    ])
    expect(namesIn(diagnosis, 'group-without-members')).toEqual(['late', 'idle'])
    expect(namesIn(diagnosis, 'group-missed-records')).toEqual(['late'])
    await done.leave()

    const unobserved = await run('doctor --observe 0s --strict')
    expect(unobserved.stdout).toContain('groups: the progress of 1 group was not observed')
    expect([unobserved.code, unobserved.stderr]).toEqual([1, 'samsa: not checked: groups\n'])

    // The group stays behind, but moves: the doctor ends long before its hour is over.
    const doctor = { isRunning: true }
    const observing = doctorAt(node.port, '--observe', '1h').finally(() => {
      doctor.isRunning = false
    })
    for (let step = 0; doctor.isRunning; step++) {
      await stalled.commit([{ topic: 'jobs', partition: 0, offset: 3 + (step % 5) }], 30_000)
    }
    expect(namesIn(await observing, 'group-stalled')).toEqual([])
    await stalled.leave()
  })
})

it('finds replicas that are placed or configured badly, and a dead broker', async () => {
  const nodes = await startThreeNodes([], (id) => [`samsa.machine=${id < 3 ? 'x' : 'y'}`])
  onTestFinished(() => nodes.close())
  const port = nodes.port(1)
  const samsa = commandsAt(() => port)
  const namesOf = async (id: string) => namesIn(await doctorAt(port), id)
  const fix = async (id: string, topic: string) => {
    await expect.poll(() => namesOf(id), eventually).toEqual([topic])
    await samsaOutput(port, fixOf(await doctorAt(port), id))
    await expect.poll(() => namesOf(id), eventually).toEqual([])
  }
  await samsa('topic create pair --replica-assignment 1:2 -c min.insync.replicas=2')
  await fix('shared-machine', 'pair')
  expect(await namesOf('min-insync-all-replicas')).toEqual(['pair'])
  await samsa('topic create orders --replication-factor 1 -c min.insync.replicas=1')
  await fix('single-replica', 'orders')
  await fix('min-insync-unsafe', 'orders')
  await samsa('topic create alone --replica-assignment 3')
  await nodes.stop(3)
  await expect.poll(() => namesOf('no-leader'), eventually).toEqual(['alone'])
  const diagnosis = await doctorAt(port)
  expect(namesIn(diagnosis, 'broker-down')).toEqual(['3'])
  expect(namesIn(diagnosis, 'below-min-insync')).toEqual(['pair'])
  expect(namesIn(diagnosis, 'under-replicated')).toEqual(['orders'])
  expect(checksThat(diagnosis, 'passed')).not.toContain('certificates')
})

it('finds the certificates between nodes, a dead voter, and a lost majority', async () => {
  const nodes = await TlsNodes.start()
  onTestFinished(() => nodes.close())
  const port = nodes.node(1).ports.get('PLAINTEXT') ?? 0
  const healthy = await doctorAt(port)
  expect(checksThat(healthy, 'passed')).toEqual(expect.arrayContaining(['quorum', 'versions']))
  expect(new Set(namesIn(healthy, 'certificate-short-lived'))).toEqual(new Set(['1', '2', '3']))
  await nodes.stop(3)
  await expect
    .poll(async () => namesIn(await doctorAt(port), 'voter-down'), eventually)
    .toEqual(['3'])
  await nodes.stop(2)
  // The quorum's leader answers until it notices that it has lost its majority.
  const lost = await vi.waitFor(async () => {
    const diagnosis = await doctorAt(port, '--timeout', '3s')
    expect(findingOf(diagnosis, 'no-quorum')).toBeDefined()
    return diagnosis
  }, eventually)
  expect(findingOf(lost, 'no-quorum')?.severity).toBe('critical')
  expect(namesIn(lost, 'broker-down')).toEqual(['2', '3'])
  expect(checksThat(lost, 'passed')).not.toContain('partitions')
})

it("finds a listener's certificate that expires, until its file is replaced", async () => {
  const validity = { fromMs: Date.now() - 360 * dayMs, untilMs: Date.now() + 999 * dayMs }
  const authority = { ...(await makeAuthority('ca', validity)), ...validity }
  const files = new NodeFiles(join(dir, 'keys'))
  const issue = async (days: number) => {
    const leaf = { commonName: 'kafka', hosts: ['localhost'], untilMs: Date.now() + days * dayMs }
    files.show(await makeLeaf(authority, { ...validity, ...leaf }))
  }
  await issue(3)
  const { node } = await ownNode(
    'listeners=PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0',
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${files.keyPath}`,
  )
  expect(findingOf(await doctorAt(node.port), 'certificate-expires-now')?.subjects).toEqual([
    { kind: 'node', name: '1', detail: expect.stringMatching(/Z, listener SSL, CN=kafka$/) },
  ])
  await issue(90)
  const passed = async () => checksThat(await doctorAt(node.port), 'passed')
  await expect.poll(passed, eventually).toContain('certificates')
})

it('passes a backup that is up to date, and finds a paused topic', async () => {
  const { node, samsa } = await ownNode(`samsa.bucket=${mkdtempSync(join(dir, 'bucket-'))}`)
  await samsa('topic create orders -c remote.storage.enable=true')
  await samsa('produce orders', 'a\n')
  await samsa('backup now')
  const passed = async () => checksThat(await doctorAt(node.port), 'passed')
  await expect.poll(passed, eventually).toContain('backup')
  await samsa('topic alter orders -c remote.log.copy.disable=true')
  const omitted = async () => namesIn(await doctorAt(node.port), 'backup-incomplete')
  await expect.poll(omitted, eventually).toEqual(['orders'])
})

it('finds a mirror whose source is gone', async () => {
  const source = await startTestNode()
  const { node, samsa } = await ownNode()
  try {
    await samsaOutput(source.port, ['produce', 'orders'], { input: 'a\n' })
    await samsa(`mirror create east --source 127.0.0.1:${source.port} --execute`)
    const passed = async () => checksThat(await doctorAt(node.port), 'passed')
    await expect.poll(passed, eventually).toContain('mirrors')
  } finally {
    await source.close()
  }
  const failing = async () => namesIn(await doctorAt(node.port), 'mirror-failing')
  await expect.poll(failing, eventually).toEqual(['east'])
})

describe('a node with an authorizer and secrets', () => {
  let node: TestNode
  const samsa = commandsAt(() => node.port)
  const file = (name: string, text: string) => {
    writeFileSync(join(dir, name), text)
    return join(dir, name)
  }
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule'
  const asAlice = [
    '--command-config',
    file(
      'alice.properties',
      'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n' +
        `sasl.jaas.config=${scram} required username="alice" password="canary-of-alice";\n`,
    ),
  ]
  const tokenFile = file('token', 'canary-of-the-scraper\n')
  let keyLines: string[] = []

  beforeAll(async () => {
    const validity = { fromMs: Date.now(), untilMs: Date.now() + 99 * dayMs }
    const { key, certificate } = await makeAuthority('server', validity)
    keyLines = key.trim().split('\n').slice(1, -1)
    node = await startTestNode([
      'listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0',
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users=User:ANONYMOUS',
      'sasl.enabled.mechanisms=SCRAM-SHA-512',
      'samsa.bootstrap.scram=SCRAM-SHA-512=[name=root,password=canary-of-root]',
      'delegation.token.secret.key=canary-of-the-tokens',
      'ssl.keystore.type=PEM',
      `ssl.keystore.key=${key}`,
      `ssl.keystore.certificate.chain=${certificate}`,
      'sasl.oauthbearer.expected.issuer=https://me:canary@issuer.invalid/?key=canary',
      `samsa.http.listener=127.0.0.1:${await freePort()}`,
      `samsa.http.bearer.token.file=${tokenFile}`,
    ])
    await samsa('user add alice', 'canary-of-alice\n')
    await samsa('topic create orders -c retention.ms=123456789')
    await samsa('produce orders --key-separator :', 'canary-key:canary-value\n')
    await samsa('consume orders --group billing --from earliest --max-messages 1')
  })
  afterAll(() => node.close())

  it('passes only what a user may see, and all with the permissions of the manual', async () => {
    const asUser = () => doctorAt(node.portOf('SASL_PLAINTEXT'), ...asAlice)
    const allow = (what: string) => samsa(`acl add --principal User:alice ${what}`)
    const reasons = async () => (await asUser()).checks.flatMap(({ notChecked }) => notChecked)
    const nothing = await asUser()
    expect(nothing.findings).toEqual([])
    expect(checksThat(nothing, 'passed')).toEqual(['nodes', 'versions'])
    await allow('--on-cluster --operation Describe --operation DescribeConfigs')
    await allow('--topic orders --operation Describe')
    await expect.poll(reasons, eventually).toContain('this user may not describe 1 topic')
    expect(namesIn(await asUser(), 'single-replica')).toEqual(['orders'])
    await allow('--topic * --operation Describe --operation DescribeConfigs')
    await expect.poll(reasons, eventually).toEqual(['the offsets of 1 group could not be read'])
    await allow('--group * --operation Describe')
    await allow('--transactional-id * --operation Describe')
    await expect.poll(reasons, eventually).toEqual([])
  })

  it('writes a bundle with configs, topics, groups and metrics, and without secrets', async () => {
    const client = await node.connect()
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: 'canary' }]
    const commit = { groupId: 'billing', memberId: '', topics: [{ name: 'orders', partitions }] }
    await client.send('offsetCommit', 8, { ...commit, generationIdOrMemberEpoch: -1 })
    const path = join(dir, 'bundle.json')
    await samsa(`doctor --bundle ${path} --metrics-token-file ${tokenFile}`)
    const text = readFileSync(path, 'utf8')
    for (const secret of ['canary', ...keyLines]) expect(text).not.toContain(secret)
    expect(statSync(path).mode & 0o777).toBe(0o600)
    const bundle = JSON.parse(text)
    expect(bundle).toMatchObject({
      missing: [],
      quorum: { leaderId: 1 },
      nodes: [{ id: 1, release: expect.stringMatching(/^\d+\.\d+\.\d+/) }],
      groups: [{ groupId: 'billing', state: 'Empty' }],
    })
    expect(namesIn(bundle, 'single-replica')).toContain('orders')
    expect(bundle.topics).toContainEqual(
      expect.objectContaining({ name: 'orders', configs: { 'retention.ms': '123456789' } }),
    )
    expect(bundle.nodes[0].metrics).toContainEqual(expect.stringMatching(/^samsa_/))
    expect(text).toContain('"https://(hidden)@issuer.invalid/?(hidden)"')
    expect(text).toMatch(/"delegation.token.secret.key",\s+"value": "\(hidden\)"/)

    await samsa(`doctor --bundle ${path}`)
    expect(JSON.parse(readFileSync(path, 'utf8')).missing).toEqual([
      expect.stringMatching(/^metrics of broker 1: .* status 401; see --metrics-token-file$/),
    ])
  })
})
