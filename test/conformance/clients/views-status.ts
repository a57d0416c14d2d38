// Figures that must not mislead, and columns that must be readable.

import { resetOffsets } from '@samsa/kafka-client/groups/groups'
import { connectAsync } from 'mqtt'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { narrow, wide } from '../../support/conformance/browser.ts'
import { addTopics, write } from '../../support/console/contents.ts'
import { join } from '../../support/console/members.ts'
import type { SmallStage } from '../../support/console/small-stage.ts'
import { eventually } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

export function statusTests(stage: () => SmallStage): void {
  it('has a lower bound and no estimate for a lag, until each partition has a commit', async () => {
    const { browser, client, open } = stage()
    await addTopics(client, ['jobs'], { partitions: 3, copies: 1 })
    const records = Array.from({ length: 30 }, (_, n) => ({ partition: n % 3, value: 'job' }))
    await write(client, 'jobs', records)
    const at = (partition: number) => ({ topic: 'jobs', partition, offset: 4 })
    await resetOffsets(client, 'slow', [at(0)])
    await resetOffsets(client, 'whole', [0, 1, 2].map(at))
    const member = await join(client, 'classic', { groupId: 'slow', topic: 'jobs' })
    onTestFinished(() => member.close())
    const page = await open('/groups/slow')
    await eventually(() => browser.figure('Lag').textContent()).toBe('at least 6')
    expect(await browser.figure('Lag trend').textContent()).toBe('unknown')
    await browser.shows(
      '2 partitions have no committed offset, so the lag may be higher by up to 20',
    )
    expect(await browser.rows('Group partitions', 'up to 10').count()).toBe(2)
    await inspect(browser, 'group-without-commits')
    await open('/groups')
    await browser.rows('Consumer groups', 'slow').getByText('at least 6').waitFor()
    await browser.rows('Consumer groups', 'whole').getByText('18', { exact: true }).waitFor()
    await open('/')
    await page.getByText('6 to 26').waitFor()
    await browser.shows('24 or more')
    await inspect(browser, 'overview-with-partial-lag')
  })

  it('counts the topics in the overview as the list does', async () => {
    const { browser, client, open } = stage()
    await addTopics(client, ['counted'], { copies: 1 })
    await resetOffsets(client, 'counting', [{ topic: 'counted', partition: 0, offset: 0 }])
    await open('/topics')
    await browser.rows('Topics', 'counted').waitFor()
    const listed = await browser.rows('Topics').count()
    await open('/')
    await browser.shows(new RegExp(`· ${listed} topics? \\(and \\d+ internal\\)`))
  })

  it('keeps the topic of a retained message on one line', async () => {
    const { browser, cluster, open } = stage()
    await samsaOutput(cluster.bootstrap, ['topic', 'create', 'telemetry'])
    await samsaOutput(cluster.bootstrap, ['mqtt', 'add-rule', 'sensors/#', 'telemetry'])
    const device = await connectAsync(`mqtt://${cluster.node(1).bootstrapOf('MQTT')}`)
    onTestFinished(() => device.endAsync())
    await device.publishAsync('sensors/hall/temperature', '21.5', { qos: 1, retain: true })
    await open('/mqtt/retained')
    const topic = browser.rows('Retained messages').getByRole('link', { name: 'telemetry' })
    expect(await topic.evaluate((link) => link.getClientRects().length)).toBe(1)
    await inspect(browser, 'retained')
  })

  it('shows the offset of a delayed message on a phone', async () => {
    const { browser, client, open } = stage()
    await addTopics(client, ['calls'], { copies: 1 })
    await addTopics(client, ['calls.later'], { copies: 1, configs: { 'delivery.target': 'calls' } })
    const headers = { 'x-delay-id': 'reminder-1042', 'x-delay-ms': '172800000' }
    await write(client, 'calls.later', [{ value: 'Call back.', headers }])
    const page = await open('/topics/calls.later/held')
    await browser.rows('Delayed messages').waitFor()
    await inspect(browser, 'delayed')
    await page.setViewportSize(narrow)
    onTestFinished(() => page.setViewportSize(wide))
    const overflow = await page.locator('.table-frame').evaluate((frame) => {
      return frame.scrollWidth - frame.clientWidth
    })
    expect(overflow).toBe(0)
  })
}
