// Queues with a real AMQP client: their topics and groups, messages, dead letters, exchanges,
// bindings and connections.

import { connect as connectJobs } from '@samsa/client/client'
import { findQueue } from '@samsa/kafka-client/queues/queues'
import { connect } from 'amqplib'
import { expect, it, onTestFinished } from 'vitest'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { samsaGrpcPort } from '../../support/conformance/samsa-server.ts'
import { addTopics } from '../../support/console/contents.ts'
import { hostile, markup } from '../../support/console/hostile.ts'
import type { SmallStage } from '../../support/console/small-stage.ts'
import { eventually } from '../../support/console/stage.ts'
import { inspect } from './console-pages.ts'

export function queueTests(stage: () => SmallStage): void {
  const amqp = async (name = 'tests') => {
    const url = `amqp://${stage().cluster.node(1).bootstrapOf('AMQP')}`
    const connection = await connect(url, { clientProperties: { connection_name: name } })
    onTestFinished(() => connection.close())
    return await connection.createConfirmChannel()
  }
  const figure = (label: string) => eventually(() => stage().browser.figure(label).textContent())
  const buttons = () => stage().browser.page.locator('.title button').allTextContents()

  it('show their jobs by state, retry and remove them, and pause', async () => {
    const { browser, cluster, open } = stage()
    const bootstrap = cluster.nodes.map(({ host, port }) => `${host}:${samsaGrpcPort(port)}`)
    const client = await connectJobs({ bootstrap })
    const queue = await client.queue('thumbnails')
    const [id, text] = [hostile('job'), hostile('error')]
    let isBroken = true
    queue.work(() => (isBroken ? Promise.reject(text.text) : { width: 64 }), {
      retries: 0,
      onError() {},
    })
    await queue.add({ file: 'a.png' }, { id: id.text })
    const page = await open('/groups/thumbnails.queue')
    await page.getByRole('link', { name: 'By state' }).click()
    await page.getByRole('button', { name: 'Failed 1' }).click()
    await browser.rows('Jobs', text.shown).getByRole('link').click()
    const panel = page.getByRole('complementary', { name: 'Job' })
    await panel.getByText('{"file":"a.png"}').waitFor()
    await inspect(browser, 'jobs')
    const change = async (name: string) => {
      await panel.getByRole('button', { name }).click()
      await page.getByRole('dialog').getByRole('button', { name }).click()
    }
    isBroken = false
    await change('Retry')
    await page.getByRole('button', { name: 'Completed' }).click()
    await panel.getByText('{"width":64}').waitFor()
    await change('Remove')
    await page.getByText('No completed jobs.').waitFor()
    for (const name of ['Pause', 'Resume']) {
      await page.getByRole('button', { name }).click()
      await page.getByRole('dialog').getByRole('button', { name }).click()
      const isPaused = name === 'Pause'
      const notice = page.getByText('The queue is paused')
      await notice.waitFor({ state: isPaused ? 'visible' : 'hidden' })
      await eventually(() => queue.isPaused()).toBe(isPaused)
    }
    await client.close()
    await samsaOutput(cluster.bootstrap, ['topic', 'delete', 'thumbnails', 'dlq.thumbnails'])
  })

  it('are named by their topics and groups, which offer nothing that is refused', async () => {
    const { browser, client, open } = stage()
    const channel = await amqp()
    await addTopics(client, ['zebras'], { copies: 1 })
    for (const name of ['invoices', 'mail:out']) await channel.assertQueue(name)
    await channel.consume('invoices', () => undefined)
    const page = await open('/topics')
    await browser.rows('Topics', '_queue.').getByRole('link', { name: 'mail:out' }).waitFor()
    const rows = await browser.rows('Topics').allTextContents()
    expect(rows.join('\n')).toMatch(/^zebras[^]*^_queue\./m)
    await inspect(browser, 'topics-of-queues')
    await open('/topics/invoices')
    await figure('Queue').toBe('invoices')
    expect(await buttons()).toEqual(['Change replicas', 'Purge', 'Delete'])
    await browser.press('Delete')
    await browser.shows('This also deletes the queue invoices')
    await inspect(browser, 'delete-topic-of-queue')
    await browser.confirm('Cancel')
    await open('/groups')
    await browser.rows('Consumer groups', 'invoices.queue').getByText('Used by a queue').waitFor()
    await inspect(browser, 'groups-of-queues')
    await open('/groups/invoices.queue')
    await figure('Queue consumers').toBe('1')
    expect(await buttons()).toEqual([])
    await inspect(browser, 'group-of-queue')
    await browser.figure('Queue').getByRole('link').click()
    await page.waitForURL('**/queues/%2F/invoices')
  })

  it('on a topic that was there before, and streams, are named by it, too', async () => {
    const { browser, client, open } = stage()
    const channel = await amqp()
    await addTopics(client, ['events'], { partitions: 2, copies: 1 })
    await channel.assertQueue('audit', { arguments: { 'x-topic': 'events' } })
    await channel.assertQueue('journal', { arguments: { 'x-queue-type': 'stream' } })
    await open('/topics/events')
    await figure('Queue').toBe('audit')
    expect(await buttons()).toContain('Add partitions')
    await open('/topics/journal')
    await figure('Queue').toBe('journal')
    await open('/queues/%2F/journal/messages')
    await browser.shows('A stream keeps its messages in a topic.')
  })

  it.each([
    ['stored', {}],
    ['memory', { durable: false, autoDelete: true }],
  ])('show their messages, and keep them undelivered: %s', async (name, options) => {
    const { browser, client, open } = stage()
    const channel = await amqp()
    await channel.assertQueue(name, options)
    const properties = { messageId: 'm-1', headers: { [markup]: { nested: [markup] } } }
    for (const body of ['taken', markup, Buffer.alloc(100_000, 'ü'), Buffer.of(0xff, 0)]) {
      channel.sendToQueue(name, Buffer.from(body), properties)
    }
    await channel.waitForConfirms()
    await channel.get(name, { noAck: true })
    const page = await open(`/queues/%2F/${name}/messages`)
    await eventually(() => browser.rows('Ready messages').count()).toBe(3)
    await browser.rows('Ready messages', 'ff 00').waitFor()
    await browser.rows('Ready messages', 'üüü').getByRole('button').click()
    await browser.shows('The first 32.8 kB of 100 kB.')
    await browser.rows('Ready messages').first().getByRole('button').click()
    await page.getByRole('complementary').getByText('m-1').waitFor()
    await browser.shows('{"nested":[')
    expect(await buttons()).toEqual(['Purge'])
    if (name === 'stored') await page.getByRole('img', { name: /^Queue length.*: 3 mes/ }).waitFor()
    await inspect(browser, `queue-messages-${name}`)
    expect(await findQueue(client, { vhost: '/', name })).toMatchObject({ messages_ready: 3 })
    expect(await channel.get(name)).toMatchObject({
      content: Buffer.from(markup),
      fields: { redelivered: false },
    })
  })

  it('get their dead letters back from their own page, and show x-death as JSON', async () => {
    const { browser, open } = stage()
    const channel = await amqp()
    await channel.assertQueue('failed')
    await channel.assertQueue('emails', { deadLetterExchange: '', deadLetterRoutingKey: 'failed' })
    await open('/queues/%2F/emails')
    await figure('Dead letters').toBe('0')
    expect(await buttons()).toEqual(['Purge'])
    for (const body of ['a', 'b']) {
      channel.sendToQueue('emails', Buffer.from(body))
      await channel.waitForConfirms()
      const message = await channel.get('emails')
      if (message !== false) channel.reject(message, false)
    }
    await figure('Dead letters').toBe('2')
    await open('/topics/failed?record=0-0')
    await browser.shows(/^\[\{.*"reason":"rejected".*\}\]$/)
    await inspect(browser, 'x-death')
    await open('/queues/%2F/emails')
    await browser.press('Redrive')
    await browser.shows('Redrive the dead letters in failed')
    expect(await browser.dialog.getByLabel('At most').inputValue()).toBe('2')
    await inspect(browser, 'redrive-queue')
    await browser.press('Redrive messages', browser.dialog)
    await browser.shows('Sent back: 2 messages.')
    await browser.confirm('Close')
    await figure('Ready').toBe('2')
    await figure('Dead letters').toBe('0')
    await open('/queues/%2F/emails/messages')
    await eventually(() => browser.rows('Ready messages').count()).toBe(2)
    await browser.press('Purge')
    await browser.dialog.getByRole('textbox').fill('emails')
    await browser.confirm('Purge messages')
    await figure('Ready').toBe('0')
    await eventually(() => browser.rows('Ready messages').count()).toBe(0)
  })

  it('have tabs for exchanges, bindings and connections', async () => {
    const { browser, open } = stage()
    const [client, exchange] = [hostile('client'), hostile('exchange')]
    const channel = await amqp(client.text)
    await channel.assertExchange(exchange.text, 'topic', { alternateExchange: 'amq.fanout' })
    await channel.assertQueue('thumbnails')
    await channel.bindQueue('thumbnails', exchange.text, 'image.#')
    await channel.bindExchange(exchange.text, 'amq.topic', 'upload.#')
    await channel.bindQueue('thumbnails', 'amq.direct', 'other')
    const page = await open('/queues')
    await browser.rows('Queues', 'thumbnails').waitFor()
    await inspect(browser, 'queue-list')
    await page.getByRole('link', { name: 'Exchanges' }).click()
    await browser.rows('Exchanges', exchange.shown).getByText('alternate-exchange').waitFor()
    await inspect(browser, 'exchanges')
    await page.getByRole('link', { name: exchange.shown }).click()
    await browser.rows('Bindings', 'image.#').getByRole('link', { name: 'thumbnails' }).waitFor()
    await page.reload()
    await eventually(() => browser.rows('Bindings').count()).toBe(2)
    await inspect(browser, 'bindings')
    await page.getByRole('link', { name: 'Show all' }).click()
    await eventually(() => browser.rows('Bindings').count()).toBe(3)
    await page.getByRole('link', { name: 'Connections' }).click()
    await eventually(() => browser.rows('Connections', client.shown).innerText()).toMatch(
      /guest[^]*running[^]*AMQP 0-9-1/,
    )
    await inspect(browser, 'connections')
  })
}
