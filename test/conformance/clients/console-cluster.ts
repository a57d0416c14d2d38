// Cluster-wide console pages: the first record on `samsa dev`, transactions, broker settings, and
// the overview of a healthy cluster, of one with a node down, and of a dead one.

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { resetOffsets } from '@samsa/kafka-client/groups/groups'
import { alterReassignments } from '@samsa/kafka-client/topics/partitions'
import type { Route } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { runSamsa, samsaOutput } from '../../support/cli/run-cli.ts'
import { SamsaProcess } from '../../support/cli/samsa-process.ts'
import { expectFigure } from '../../support/conformance/figures.ts'
import { freePort } from '../../support/conformance/ports.ts'
import { addTopics, write } from '../../support/console/contents.ts'
import { sendFirstRecord } from '../../support/console/first-record.ts'
import { hostile } from '../../support/console/hostile.ts'
import { consoleUrlOf, eventually, type Stage } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

export function clusterTests(stage: Stage): void {
  it('of samsa dev receives a first record at the printed URL, and shows a mirror', async () => {
    const { browser } = stage
    const folder = mkdtempSync(join(tmpdir(), 'samsa-console-'))
    const port = await freePort([5_000, 10_000, 20_000])
    const startMs = performance.now()
    const dev = SamsaProcess.fromSource('dev', '--port', String(port), '--data-dir', folder)
    onTestFinished(async () => {
      await dev.stop()
      rmSync(folder, { recursive: true, force: true })
    })
    const url = await consoleUrlOf(dev)
    await browser.open(url)
    await browser.shows('Cluster is healthy')
    await sendFirstRecord(browser, { topic: 'greetings', value: 'the first one' })
    const seconds = (performance.now() - startMs) / 1000
    console.log(`from the start of samsa dev to the first record: ${seconds.toFixed(1)} s`)
    expectFigure(seconds, 60, 's until the first record')
    const read = ['-b', `127.0.0.1:${port}`, '-t', 'greetings', '--from-beginning', '--until-end']
    expect((await runSamsa(['consume', ...read])).stdout).toBe('the first one\n')
    await browser.open(new URL('/access?user=anybody&name=greetings', url))
    await browser.shows('Yes. Authorization is disabled')

    const source = ['--source', stage.cluster.bootstrap, '--topics', 'orders', '--without-rights']
    await samsaOutput(port, ['mirror', 'create', 'east', ...source, '--execute'])
    await browser.open(new URL('/mirrors', url))
    const row = browser.rows('Topics of mirror east', 'orders')
    await eventually(() => row.innerText()).toMatch(/mirroring\s+\d+\s+0$/)
    await inspect(browser, 'mirrors')
    // This page polls, and its node is about to stop.
    await stage.open('/')
  })

  it("shows each broker's processor time", async () => {
    await stage.open('/')
    const row = stage.browser.rows('Nodes', 'active controller')
    await eventually(() => row.getByRole('cell', { name: /^\d+%$/ }).count()).toBeGreaterThan(0)
    await stage.browser.page.getByRole('columnheader', { name: 'CPU' }).waitFor()
  })

  it('lets a hanging transaction be aborted, but not an ongoing one', async () => {
    const { browser } = stage
    expect(await stage.recordsOf('stuck')).toEqual([])
    await stage.open('/transactions')
    await browser.shows('1 hanging transaction')
    const underWay = browser.rows('Open transactions', hostile('payer').shown)
    expect(await underWay.textContent()).toMatch(/^payments, partition 0ongoing/)
    expect(await underWay.getByRole('button').count()).toBe(0)
    await browser.press('Abort', browser.rows('Open transactions', 'stuck'))
    await browser.shows('The messages of producer 77777 in stuck-0 from offset 0')
    await browser.confirm('Abort transaction')
    await eventually(() => stage.recordsOf('stuck')).toMatchObject([{ value: 'behind it' }])
    await browser.rows('Open transactions', 'stuck').waitFor({ state: 'detached' })
    await browser.rows('Transactional IDs', hostile('payer').shown).getByText('Ongoing').waitFor()
    await stage.open('/topics/stuck')
    await browser.rows('Messages', 'hangs').getByText('aborted').waitFor()
    await inspect(browser, 'aborted-record')
  })

  it("is shown with nodes and charts, and a node's page changes its broker config", async () => {
    const { browser } = stage
    const page = await stage.open('/')
    await browser.shows(/^3 brokers · [\d,]+ topics/)
    await page.getByRole('img', { name: /^Message rate over the last/ }).waitFor()
    await page.getByRole('link', { name: 'billing', exact: true }).waitFor()
    await browser.rows('Nodes').getByRole('link', { name: '2', exact: true }).click()
    await eventually(() => browser.rows('Partitions', 'orders').count()).toBe(3)
    expect(await browser.figure('Address').textContent()).toBe(
      stage.cluster.bootstrap.split(',')[1],
    )
    await page.getByRole('link', { name: 'Configuration' }).click()
    const name = 'log.cleaner.backoff.ms'
    await browser.press(`Edit ${name}`)
    await browser.enter({ 'Value for broker 2': '20000' })
    await browser.press('Preview')
    await browser.confirm('Set to 20000')
    await eventually(() => stage.configOf({ type: 'broker', name: '2' }, name)).toBe('20000')
    expect(await stage.configOf({ type: 'broker', name: '1' }, name)).toBe('15000')
  })

  it('shows the problem, its duration and the remedy when a node is down', async () => {
    const { browser, client } = stage
    await addTopics(client, ['split'], { partitions: 3, copies: 1 })
    const records = [0, 1, 2].map((partition) => ({ partition, value: `of ${partition}` }))
    await write(client, 'split', records)
    const configs = { 'delivery.target': 'split' }
    await addTopics(client, ['split.later'], { partitions: 3, copies: 1, configs })
    const headers = { 'x-delay-id': 'call', 'x-delay-ms': '3600000' }
    await write(
      client,
      'split.later',
      records.map((one) => ({ ...one, headers })),
    )
    await resetOffsets(
      client,
      'splitters',
      records.map(({ partition }) => ({ topic: 'split', partition, offset: 0 })),
    )
    await stage.cluster.node(3).stop()
    const brokers = async () => {
      await client.refresh([])
      return client.brokers.map(({ id }) => id)
    }
    await eventually(brokers).toEqual([1, 2])
    // The console refreshes its view of the cluster right after making a change.
    const page = await stage.open('/topics')
    await browser.press('Create topic')
    await browser.enter({ Name: 'meanwhile', 'Replication factor': '2' })
    await browser.confirm('Create meanwhile')
    await stage.open('/')
    await page.getByRole('heading', { level: 1, name: 'Broker 3 is down' }).waitFor()
    const problem = page.locator('.problems li').first()
    expect(await problem.locator('.since').textContent()).toMatch(/^for \d+ (s|min)$/)
    expect(await problem.locator('p').textContent()).toMatch(/start/i)
    await browser.shows('partitions with replicas out of sync')
    await page.getByRole('link', { name: 'Broker 3 went offline' }).waitFor()
    await page.getByRole('link', { name: 'Topic meanwhile was created' }).waitFor()
    await inspect(browser, 'overview-with-problem')
    await stage.open('/topics/orders/partitions')
    await eventually(() => browser.figure('Partitions in sync').textContent()).toBe('0 of 3')
  })

  it('leads from a problem to its partitions, and to the broker that is down', async () => {
    const { browser } = stage
    const page = await stage.open('/')
    const follow = (text: string | RegExp) => {
      return page.locator('.problems li').filter({ hasText: text }).getByRole('link').click()
    }
    await follow('without a leader')
    const split = browser.rows('Partitions').getByRole('link', { name: 'split', exact: true })
    await split.waitFor()
    expect(await browser.rows('Partitions', 'orders').count()).toBe(0)
    await inspect(browser, 'partitions-with-problem')
    await split.click()
    await page.waitForURL('**/topics/split/partitions')
    await stage.open('/')
    await follow(/^Broker 3 is/)
    await eventually(() => browser.rows('Partitions', 'orders').count()).toBe(3)
    expect(await browser.rows('Partitions', 'orders').first().textContent()).toContain('3 offline')
    expect(await browser.figure('Disk usage').textContent()).toBe('unknown')
    await inspect(browser, 'broker-down')
  })

  it('shows a reassignment that cannot end, plans no other, and cancels it', async () => {
    const { browser, client } = stage
    const replicas = async () => {
      return (await client.listTopics(['meanwhile']))[0]?.partitions[0]?.replicas ?? []
    }
    const before = await replicas()
    const move = { topic: 'meanwhile', index: 0, to: [...before, 3] }
    expect(await alterReassignments(client, [move])).toEqual([])
    await stage.open('/topics/meanwhile/partitions')
    await browser.rows('Reassignment in progress').waitFor()
    await inspect(browser, 'reassignment')
    await browser.press('Change replicas')
    await browser.enter({ 'Replication factor': '1' })
    await browser.press('Preview')
    await browser.shows('This topic is being reassigned')
    await browser.confirm('Cancel')
    await browser.press('Cancel reassignment')
    await browser.confirm('Restore previous replicas')
    await eventually(replicas).toEqual(before)
    await browser.rows('Reassignment in progress').waitFor({ state: 'detached' })
  })

  it('shows the records that can be read, and names the partition without a leader', async () => {
    const { browser } = stage
    const page = await stage.open('/topics/split')
    await browser.shows(/Missing from this list: partition \d \(no leader\)/)
    await browser.shows('No more can be read.')
    expect(await browser.rows('Messages').count()).toBe(2)
    expect(await page.getByText('No older messages').count()).toBe(0)
    await eventually(() => browser.figure('Messages').textContent()).toBe('at least 2')
    expect(await browser.figure('Partitions in sync').textContent()).toBe('2 of 3')
    await inspect(browser, 'records-without-leader')
    await stage.open('/transactions')
    await browser.shows(/Transactions may be missing: \d+ partitions cannot be read/)
  })

  it('shows and cancels the held messages that can be read, as the command does', async () => {
    const { browser } = stage
    const args = ['topic', 'held', 'split.later', '-b', stage.cluster.bootstrap]
    expect(await runSamsa(args)).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/( call .*\n.*){2}/),
      stderr: expect.stringMatching(/at least 2 not [^]*read: split.later-\d \(no leader\)/),
    })
    const page = await stage.open('/topics/split.later/held')
    await browser.shows(/Missing from this list: partition \d \(no leader\)/)
    await browser.shows('At least 2 not delivered yet.')
    await page.getByRole('button', { name: 'Cancel delivery' }).first().click()
    await browser.shows(/2 messages of this name will not be delivered/)
    await page.getByRole('button', { name: 'Do not deliver' }).click()
    await browser.shows(/2 cancelled, but more of this name may wait/i)
    await stage.open('/topics/split.later/held')
    await browser.shows('No delayed messages in the partitions that can be read.')
  })

  it('shows the lag that is known, as the commands do, which fail for the rest', async () => {
    const { browser } = stage
    await stage.open('/groups/splitters')
    await eventually(() => browser.figure('Lag').textContent()).toBe('at least 2')
    await stage.open('/groups?find=splitters')
    await browser.rows('Consumer groups', 'at least 2').waitFor()
    const samsa = (...args: string[]) => runSamsa([...args, '-b', stage.cluster.bootstrap])
    const stderr = expect.stringMatching(/could not be read: split-\d \(no leader\)/)
    const stdout = expect.stringMatching(/(^split +\d +0 +1 +1 [^]*){2}/m)
    expect(await samsa('group', 'describe', 'splitters')).toMatchObject({ code: 1, stdout, stderr })
    const read = await samsa('consume', '-t', 'split', '--from-beginning', '--timeout', '5s')
    expect(read).toMatchObject({ code: 1, stdout: expect.stringMatching(/^(of \d\n){2}$/), stderr })
  })

  it('is not known, since when, while the answers of a page are overdue', async () => {
    const { browser } = stage
    const page = await stage.open('/topics')
    await browser.rows('Topics', 'orders').getByText('under-replicated').waitFor()
    const held: Route[] = []
    await page.route('**/api/topics', (route) => void held.push(route))
    await browser.shows(/The current state is unknown\. Last updated at .*, \d+ s ago\./)
    await browser.rows('Topics', 'orders').getByText('unknown').waitFor()
    await page.unroute('**/api/topics')
    for (const route of held) await route.abort().catch(() => undefined)
    await browser.rows('Topics', 'orders').getByText('under-replicated').waitFor()
  })

  it('names a lost quorum, and calls no node of a dead cluster up', async () => {
    const { browser } = stage
    const page = await stage.open('/')
    await browser.rows('Nodes').getByText('up', { exact: true }).first().waitFor()
    await stage.leave()
    await stage.cluster.node(2).kill9()
    await page.getByRole('heading', { level: 1, name: 'No controller answers' }).waitFor()
    await browser.rows('Nodes').nth(1).getByText('down', { exact: true }).waitFor()
    await inspect(browser, 'overview-without-quorum')
    await stage.cluster.node(1).kill9()
    await page.getByRole('heading', { level: 1, name: 'Cluster status unknown' }).waitFor()
    await browser.shows(/Last updated at .* ago\./)
    expect(await browser.rows('Nodes').locator('.state').allTextContents()).toEqual(
      Array(3).fill('unknown'),
    )
    await inspect(browser, 'overview-not-known')
  })
}
