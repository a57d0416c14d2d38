// The queues of RabbitMQ's clients in the console: counts, dead letters, redrive, purge and traces.

import { callManagement, deleteQueue } from '@samsa/kafka-client/queues/queues'
import { expect, it } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { hostile } from '../../support/console/hostile.ts'
import { eventually, type Stage } from '../../support/console/stage.ts'
import { getting, publication } from '../../support/management.ts'
import { inspect } from './console-pages.ts'

export function queueTests(stage: Stage): void {
  it('show their schedules with the next run', async () => {
    const { browser, client, cluster } = stage
    await callManagement(client, 'PUT', '/api/queues/%2F/reports', { durable: true })
    const schedules = { yearly: { cron: '0 12 15 6 *', timeZone: 'Europe/Berlin' } }
    const config = `queue.schedules=${JSON.stringify(schedules)}`
    await samsaOutput(cluster.bootstrap, ['config', 'set', config, '--topic', 'reports'])
    for (const path of ['/queues/%2F/reports', '/groups/reports.queue']) {
      const page = await stage.open(path)
      await page.getByRole('link', { name: /^1, next / }).click()
      const row = await browser.rows('Schedules', 'yearly').textContent()
      expect(row).toMatch(/0 12 15 6 \*Europe\/Berlin(\d{4}-06-1\d )?\d\d:\d\d:00/)
    }
    await inspect(browser, 'schedules')
    await deleteQueue(client, { vhost: '/', name: 'reports' })
  })

  it('lead to their dead letters, and are redriven, purged and traced', async () => {
    const { browser, client, cluster } = stage
    const post = (path: string, body: object) =>
      callManagement(client, 'POST', `/api/${path}`, body)
    const dead = hostile('dead')
    const toDead = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': dead.text }
    await post('definitions/%2F', {
      queues: [{ name: 'resize', arguments: toDead }, { name: dead.text }],
      bindings: [
        {
          source: 'amq.topic',
          destination: 'resize',
          destination_type: 'queue',
          routing_key: 'image.#',
        },
      ],
    })
    await samsaOutput(cluster.bootstrap, [
      'topic',
      'alter',
      'resize',
      '--config',
      'queue.trace.sample=1',
    ])
    for (const text of ['a', 'b', 'c'])
      await post('exchanges/%2F/amq.topic/publish', publication('image.new', text))
    await post('queues/%2F/resize/get', getting('reject_requeue_false', 2))

    const page = await stage.open('/queues')
    const figure = (label: string) =>
      eventually(() => page.locator(`dt:text-is("${label}") + dd`).textContent())
    await browser.rows('Queues', hostile('share').shown).waitFor()
    await inspect(browser, 'queues')
    await page.getByRole('link', { name: 'resize' }).click()
    await browser.rows('Bindings', 'image.#').waitFor()
    await figure('Dead letters').toBe('2')
    await figure('Delayed').toBe('0')
    await inspect(browser, 'queue')

    await page.getByRole('link', { name: 'Dead letters' }).click()
    await page.getByRole('link', { name: dead.shown }).click()
    await figure('Ready').toBe('2')
    await inspect(browser, 'dead-letter-queue')
    await browser.press('Redrive')
    await browser.press('Redrive messages', browser.dialog)
    await browser.shows('Sent back: 2 messages.')
    await browser.confirm('Close')
    await stage.open('/queues/%2F/resize/messages')
    await figure('Ready').toBe('3')
    await browser.press('Purge')
    await browser.enter({ 'Type the queue name to confirm': 'resize' })
    await browser.confirm('Purge messages')
    await figure('Ready').toBe('0')
    await browser.shows('No ready messages.')
    expect(stage.audited).toContainEqual(expect.objectContaining({ action: 'redrive-queue' }))

    const trace = () => samsaOutput(cluster.bootstrap, ['message', 'trace', 'resize:0:0'])
    await eventually(trace).toContain('resize.queue')
    await stage.open('/topics/resize?record=0-0')
    await browser.press('Show trace')
    await browser.shows('group resize.queue')
    await inspect(browser, 'trace')
    // The tests that follow stop nodes, and count what is affected.
    for (const name of ['resize', dead.text]) await deleteQueue(client, { vhost: '/', name })
  })
}
