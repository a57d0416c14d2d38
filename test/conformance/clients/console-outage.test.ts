// The console in Chromium after two of three nodes were killed, when the metadata still lists them.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { saltedCredential } from '@samsa/kafka-client/access/scram'
import { alterScram } from '@samsa/kafka-client/access/users'
import { resetOffsets } from '@samsa/kafka-client/groups/groups'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { addTopics, password, write } from '../../support/console/contents.ts'
import { smallStage } from '../../support/console/small-stage.ts'
import { eventually } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

const headline = '2 of 3 brokers are down, and no controller answers'

conformanceSuite('The console without a quorum', ['chromium'], () => {
  const stage = smallStage({
    nodes: 3,
    listeners: { PEOPLE: 'SASL_PLAINTEXT' },
    configs: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS;User:ann',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    },
  })
  const folder = mkdtempSync(join(tmpdir(), 'samsa-console-'))
  afterAll(() => rmSync(folder, { recursive: true }))
  let withLogIn = ''

  beforeAll(async () => {
    const { cluster, client, consoles, browser, open } = stage()
    const credential = await saltedCredential('SCRAM-SHA-512', password, 4_096)
    for (const user of ['ann', 'bob'])
      await alterScram(client, user, { set: [credential], remove: [] })
    await addTopics(client, ['orders'], { partitions: 3 })
    await write(
      client,
      'orders',
      [0, 1, 2].map((partition) => ({ partition, value: 'order' })),
    )
    for (const group of ['a', 'b', 'c']) {
      await resetOffsets(client, group, [{ topic: 'orders', partition: 0, offset: 0 }])
    }
    const file = join(folder, 'client.properties')
    const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=SCRAM-SHA-512']
    writeFileSync(file, [...lines, 'sasl.username=ann', `sasl.password=${password}`].join('\n'))
    const people = cluster.node(2).bootstrapOf('PEOPLE')
    withLogIn = await consoles.serve('-b', people, '--command-config', file, '--log-in')
    await open('/')
    await browser.shows('Cluster is healthy')
    await Promise.all([1, 3].map((id) => cluster.node(id).kill9()))
  }, 300_000)

  const states = () =>
    eventually(() => stage().browser.rows('Nodes').locator('.state').allTextContents())

  it('says so in the overview, where the live node is up', async () => {
    const { browser, open } = stage()
    const page = await open('/')
    await page.getByRole('heading', { level: 1, name: headline }).waitFor()
    await states().toEqual(['down', 'up', 'down'])
    await browser.shows('Not checked: no controller answers.')
    await browser.shows(/groups unknown|at least \d+ group/)
    expect(await page.getByText('No group has lag.').count()).toBe(0)
    await inspect(browser, 'two-nodes-down')
  })

  it('shows which partitions of a topic have lost their leader', async () => {
    const { browser, open } = stage()
    await open('/topics')
    await browser
      .rows('Topics', 'orders')
      .getByText(/\d without a leader/)
      .waitFor()
    await open('/topics/orders/partitions')
    await eventually(() => browser.figure('Partitions in sync').textContent()).toBe('0 of 3')
    expect(await browser.rows('Partitions', '1 offline').count()).toBe(3)
    await inspect(browser, 'topic-without-quorum')
  })

  it('names the cause on pages that need the dead nodes', async () => {
    const { browser, open } = stage()
    await open('/groups')
    await browser.shows('Groups may be missing: brokers 1, 3 are down.')
    await open('/transactions')
    await browser.shows(
      'This cannot be loaded while brokers 1, 3 are down and no controller answers',
    )
    await open('/')
    await states().toEqual(['down', 'up', 'down'])
  })

  it.each([
    ['ann', headline],
    ['bob', 'CLUSTER_AUTHORIZATION_FAILED'],
  ])('answers %s, who has logged in, by the rights of that user', async (user, text) => {
    const { headers } = await fetch(new URL('/api/session', withLogIn), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ user, password }),
    })
    const cookie = headers.get('set-cookie')?.split(';')[0] ?? ''
    const overview = () => fetch(new URL('/api/overview', withLogIn), { headers: { cookie } })
    await eventually(async () => (await overview()).text()).toContain(text)
    const findings = await fetch(new URL('/api/findings', withLogIn), { headers: { cookie } })
    expect(findings.status).toBe(user === 'ann' ? 200 : 403)
  })
})
