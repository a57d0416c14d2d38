// `samsa config check`, and the reasons of a refused start.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { configFileBytesMax } from '@samsa/broker/config/limits'
import { afterAll, expect, it } from 'vitest'
import { runSamsa } from '../../../support/cli/run-cli.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-check-'))
afterAll(() => rmSync(folder, { recursive: true }))

function file(text: string): string {
  const path = join(folder, 'server.properties')
  writeFileSync(path, text)
  return path
}

const mixed = `node.id=1
  process.roles=broker,controller
  ssl.key.password=canary
  Canary+Of/AKey
  num.io.threads=8
  zookeeper.connect=z:2181
  num.partition=3
  log.segment.bytes=many
  log.roll.ms=0
  log.retention.ms=0
  authorizer.class.name=kafka.security.authorizer.AclAuthorizer`

it('tells of every key once, and shows no secret', async () => {
  const { code, stdout } = await runSamsa(['config', 'check', file(mixed), '--json'])
  const rows = JSON.parse(stdout) as { key: string; verdict: string }[]
  const keys = (wanted: string) => rows.flatMap((row) => (row.verdict === wanted ? row.key : []))
  expect(code).toBe(2)
  expect(keys('works')).toEqual(['node.id', 'process.roles', 'ssl.key.password'])
  expect(keys('no effect')).toEqual(['num.io.threads', 'zookeeper.connect'])
  expect(keys('refused').join()).toBe(
    'line 4,num.partition,log.segment.bytes,log.roll.ms,log.retention.ms,authorizer.class.name',
  )
  expect(stdout).not.toMatch(/canary/i)
})

it('checks the environment if no file is given', async () => {
  const env = { KAFKA_NUM_PARTITIONS: '3' }
  const { code, stdout } = await runSamsa(['config', 'check', '--syntax-only'], { env })
  expect(code).toBe(0)
  expect(stdout).toMatch(/^KAFKA_NUM_PARTITIONS +works/m)
})

it.each([
  ['RULE:^CN=([a-z]+).*$/$1/', 0],
  ['RULE:^CN=([a-z]+)++.*$/$1/', 2],
  ['RULE:^CN=.*$/$name/', 2],
  ['CN=alice', 2],
])('judges the principal rule %s as a start would', async (rule, expected) => {
  const text = `node.id=1
    process.roles=broker,controller
    listeners=SSL://127.0.0.1:9093
    ssl.keystore.location=/keys.p12
    ssl.principal.mapping.rules=${rule}`
  const { code, stdout } = await runSamsa(['config', 'check', file(text), '--syntax-only'])
  expect(code).toBe(expected)
  expect(stdout).toMatch(
    new RegExp(`^ssl.principal.mapping.rules +${code ? 'refused' : 'works'}`, 'm'),
  )
})

it('refuses a file that is too large', async () => {
  const { stderr } = await runSamsa(['config', 'check', file('#'.repeat(configFileBytesMax + 1))])
  expect(stderr).toContain(`more than ${configFileBytesMax} bytes`)
})

it('a refused start lists all reasons', async () => {
  const { code, stderr } = await runSamsa(['node', '--config', file(mixed)])
  expect(code).toBe(2)
  expect(stderr).toMatch(/6 problems: .*num\.partitions.*\(6\) authorizer.*StandardAuthorizer/)
})

it('a refused start names the switch for plaintext as a variable', async () => {
  const env = {
    KAFKA_NODE_ID: '2',
    KAFKA_PROCESS_ROLES: 'broker',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '1@127.0.0.2:9093',
  }
  const { stderr } = await runSamsa(['node'], { env })
  expect(stderr).toContain('KAFKA_SAMSA_NODES_WITHOUT_TLS_ENABLE=true')
})
