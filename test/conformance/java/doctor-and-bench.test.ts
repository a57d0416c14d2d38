// `samsa doctor` and `samsa bench` against Apache Kafka itself.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { type Cluster, startCluster } from '../../support/conformance/cluster.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { checksThat, doctorAt, namesIn } from '../../support/doctor.ts'

const eventually = { timeout: 60_000, interval: 200 }

conformanceSuite("The operator's tools on Apache Kafka", ['java'], () => {
  let kafka: Cluster
  const samsa = (line: string, input = '') => samsaOutput(kafka.port, line.split(' '), { input })

  beforeAll(async () => {
    const configs = { 'delegation.token.secret.key': 'canary' }
    kafka = await startCluster({ kind: 'kafka', nodes: 1, configs })
    await samsa('topic create orders -c min.insync.replicas=2')
    await samsa('produce orders --acks 1', 'a\n')
    await samsa('topic create jobs')
    await samsa('produce jobs', 'canary\n'.repeat(5))
    await samsa('consume jobs --group billing --from earliest --max-messages 1')
  })
  afterAll(() => kafka.close())

  it('doctor finds risks, and does not pass what only Samsa reports', async () => {
    const diagnosis = await doctorAt(kafka.port, '--timeout', '60s')
    expect(namesIn(diagnosis, 'single-replica')).toEqual(['jobs', 'orders', '__consumer_offsets'])
    expect(namesIn(diagnosis, 'min-insync-above-replicas')).toEqual(['orders'])
    expect(namesIn(diagnosis, 'group-without-members')).toEqual(['billing'])
    expect(checksThat(diagnosis, 'not-checked')).toEqual([
      'load',
      'backup',
      'certificates',
      'mqtt-rules',
      'mirrors',
      'tables',
    ])
    expect(diagnosis.findings.filter(({ severity }) => severity === 'critical')).toEqual([])
  })

  it('doctor writes a bundle', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'doctor-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    await samsa(`doctor --timeout 60s --bundle ${join(dir, 'bundle.json')}`)
    const text = readFileSync(join(dir, 'bundle.json'), 'utf8')
    expect(text).not.toContain('canary')
    expect(JSON.parse(text)).toMatchObject({
      groups: [{ groupId: 'billing', committedLagRecords: 4 }],
      missing: [expect.stringMatching(/^release of/), expect.stringMatching(/^metrics of/)],
    })
  })

  it('bench sends and receives each record, and deletes its topic', async () => {
    const result = JSON.parse(await samsa('bench --rate 100 --duration 2s -z lz4 --json'))
    expect(result).toMatchObject({ produced: { records: 200 }, consumed: { records: 200 } })
    await expect.poll(() => samsa('topic list'), eventually).not.toContain('samsa-bench')
  })
})
