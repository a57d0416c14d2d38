// `samsa kube convert`: its input, its output, and when it writes nothing.

import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadAll } from 'js-yaml'
import { afterAll, expect, it } from 'vitest'
import { runSamsa } from '../../../support/cli/run-cli.ts'

// Loaded here, so that no test's time limit covers that.
await import('../../../../cli/kube/convert.ts')

const path = join(import.meta.dirname, '../../../support/operator/strimzi.yaml')
const exported = readFileSync(path, 'utf8')
const folder = mkdtempSync(join(tmpdir(), 'samsa-convert-'))
afterAll(() => rmSync(folder, { recursive: true }))

async function convert(input: string | Buffer, ...args: string[]) {
  const result = await runSamsa(['kube', 'convert', ...args], { input })
  expect(result.stdout + result.stderr).not.toMatch(/canary|Y2FuYXJ5/)
  return result
}

it("prints our resources without Strimzi's owners, and lists what is left out", async () => {
  const { code, stdout, stderr } = await convert('', path)
  expect(code).toBe(0)
  const config = { 'retention.ms': '9223372036854775807', 'min.cleanable.dirty.ratio': '0.25' }
  expect(loadAll(stdout)).toMatchObject([
    { kind: 'KafkaCluster', metadata: { name: 'c', namespace: 'ns', labels: { team: 'shop' } } },
    { kind: 'KafkaTopic', spec: { clusterRef: { name: 'c' }, partitions: 6, config } },
    { spec: { acls: [{ operations: ['Read'] }], quotas: { producerByteRate: 1_048_576 } } },
    { spec: { authentication: { type: 'tls' } } },
  ])
  expect(stdout).toMatch(/pod:\s+metadata:\s+labels:\s+team: shop/)
  expect(stdout).not.toContain('strimzi')
  expect(stderr).toContain('left out: KafkaNodePool ns/nodes: spec.jvmOptions: has no counterpart')
  expect(stderr).toContain('alice: gets new credentials')
})

it('reads standard input as PowerShell saves it, and writes JSON', async () => {
  const saved = Buffer.from(`\uFEFF---\n${exported}---\n`.replaceAll('\n', '\r\n'), 'utf16le')
  const { items } = JSON.parse((await convert(saved, '--json')).stdout)
  expect(items).toEqual(loadAll((await convert(exported)).stdout))
})

it('writes Secrets only into a new private file', async () => {
  const file = join(folder, 'secrets.yaml')
  const { stdout } = await convert(exported, '--secrets', file, '--suffix', 'new')
  expect(stdout).toContain('secretName: alice-new')
  expect(statSync(file).mode & 0o777).toBe(0o600)
  expect(readFileSync(file, 'utf8')).not.toContain('strimzi')
  expect(loadAll(readFileSync(file, 'utf8'))).toMatchObject([
    { metadata: { name: 'alice-new' }, data: { password: 'Y2FuYXJ5' } },
  ])
  expect(await convert(exported, '--secrets', file)).toMatchObject({ code: 2, stdout: '' })
})

it('writes a less safe cluster only if that is accepted, and an invalid one never', async () => {
  const guarded = exported.replace('port: 9092,', '$& configuration: { maxConnections: 5 },')
  expect(await convert(guarded)).toMatchObject({ code: 1, stdout: '' })
  const stderr = expect.stringMatching(/less safe: .*maxConnections/)
  expect(await convert(guarded, '--accept-less-safe')).toMatchObject({ code: 0, stderr })
  const even = exported.replace('replicas: 3', 'replicas: 4')
  expect(await convert(even, '--accept-less-safe')).toMatchObject({ code: 1, stdout: '' })
})

it.each([
  ['nothing', '', 'nothing to convert'],
  ['other YAML', 'a: canary', 'no Kubernetes object'],
  ['an unknown alias', 'a: b\npassword: *canary', 'line 2 is not valid YAML'],
  ['an unknown tag', 'password: !canary', 'line 1 is not valid YAML'],
  ['a cycle', '&a [*a]', 'too large'],
  ['many aliases', `[&a ${'x'.repeat(100_000)}${', *a'.repeat(2_000)}]`, 'too large'],
  ['a resource twice', `${exported}---\n${exported}`, 'is in the input twice'],
])('refuses %s', async (_, input, message) => {
  const { code, stderr } = await convert(input)
  expect(code).toBeGreaterThan(0)
  expect(stderr).toContain(message)
})
