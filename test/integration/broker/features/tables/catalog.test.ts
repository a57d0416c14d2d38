// The commands for tables and the catalog on a real node, with log-ins and ACLs.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { runSamsaAt } from '../../../../support/cli/run-cli.ts'
import { restAt } from '../../../../support/rest.ts'
import { type Stage, startStage } from '../../../../support/rights/protocols.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })

const bucket = mkdtempSync(join(tmpdir(), 'samsa-catalog-'))
const soon = { timeout: 60_000, interval: 200 }
let stage: Stage

const statusOf = async (topic: string) =>
  JSON.parse(await stage.samsa(`table status ${topic} --json`))
const failureOf = async (line: string) =>
  (await runSamsaAt(stage.node.port, line.split(' '))).stderr

async function fill(topic: string): Promise<string> {
  await stage.samsa(`topic create ${topic} -p 2 -c table.enable=true`)
  await stage.samsa(`produce ${topic}`, 'one\ntwo\nthree\n')
  await stage.samsa(`table flush ${topic} --timeout 50s`)
  return `/v1/namespaces/${(await statusOf(topic)).namespace}/tables`
}

beforeAll(async () => {
  stage = await startStage([`samsa.bucket=${bucket}`])
})

afterAll(async () => {
  await stage?.node.close()
  rmSync(bucket, { recursive: true })
})

it('gives a token before the first table', async () => {
  await stage.samsa('user add bob', 'secret')
  const url = () => `http://127.0.0.1:${stage.node.portOf('CATALOG')}`
  const form = 'grant_type=client_credentials&client_id=bob&client_secret=secret'
  const { access_token: token } = await restAt(url).call('POST /v1/oauth/tokens', form)
  const { send } = restAt(url, { authorization: `Bearer ${token}` })
  expect((await send('GET /v1/config')).status).toBe(200)
})

it('serves a flushed table to a user who may read it, until the password changes', async () => {
  const { samsa, node } = stage
  const tables = await fill('orders')
  await fill('secrets')
  expect(await statusOf('orders')).toMatchObject({ state: 'writing', rows: 3, lagOffsets: 0 })
  await samsa('user add ann', 'first')
  await samsa('acl add --principal User:ann --operation Read --topic orders')
  const url = () => `http://127.0.0.1:${node.portOf('CATALOG')}`
  const form = 'grant_type=client_credentials&client_id=ann&client_secret=first'
  const { access_token: token } = await restAt(url).call('POST /v1/oauth/tokens', form)
  const { call, send } = restAt(url, { authorization: `Bearer ${token}` })
  expect((await call(`GET ${tables}`)).identifiers).toMatchObject([{ name: 'orders' }])
  const { metadata } = await call(`GET ${tables}/orders`)
  expect(metadata.snapshots.at(-1).summary['total-records']).toBe('3')
  expect((await send(`GET ${tables}/secrets`)).status).toBe(403)
  await samsa('user add ann', 'second')
  await vi.waitUntil(async () => (await send(`GET ${tables}`)).status === 401, soon)
})

it('keeps the table of a deleted topic until it is dropped', async () => {
  const { samsa, http } = stage
  const tables = await fill('clicks')
  const load = async () => (await http('CATALOG').send(`GET ${tables}/clicks`)).status
  expect(await failureOf('table drop clicks')).toContain('table.enable=false')
  await samsa('topic delete clicks')
  expect(await samsa('table list')).toMatch(/^clicks +stopped +3 /m)
  expect(await load()).toBe(200)
  expect(await failureOf('backup erase clicks')).toContain('samsa table drop clicks')
  await samsa('table drop clicks')
  expect(await load()).toBe(404)
  await vi.waitUntil(async () => !(await samsa('table list')).includes('clicks'), soon)
})

it.each(['status', 'flush'])('names the fix for %s of a topic without a table', async (verb) => {
  await stage.samsa(`topic create plain-${verb}`)
  expect(await failureOf(`table ${verb} plain-${verb}`)).toContain('table.enable')
})
