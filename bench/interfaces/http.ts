// The rows of the HTTP API. Responses are counted, not parsed, so that the client leaves the cores
// to the nodes.

import { Agent, type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import type { Compression, Load, Rows } from './load.ts'

const json = { 'Content-Type': 'application/json' }
const agent = new Agent({ keepAlive: true })

function open(url: string, body?: Buffer | string, headers: OutgoingHttpHeaders = json) {
  return new Promise<IncomingMessage>((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'POST'
    request(url, { method, agent, headers }, resolve).on('error', reject).end(body)
  })
}

async function call(...args: Parameters<typeof open>): Promise<Buffer> {
  const response = await open(...args)
  const body = await buffer(response)
  if (response.statusCode === 200) return body
  throw new Error(`${args[0]}: ${response.statusCode} ${body.toString()}`)
}

/** The positions after each occurrence of the text. */
function* after(bytes: Buffer, text: string): Generator<number, void> {
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1))
    yield at + text.length
}

const stringAt = (bytes: Buffer, at: number) => bytes.toString('utf8', at, bytes.indexOf('"', at))

const urlOf = async (load: Load, kind: 'topics' | 'queues') =>
  `http://${await load.addressOf('REST')}/${kind}/${load.topic}`

const writeEach = (concurrency: number) => async (load: Load) => {
  await load.createTopic()
  const url = await urlOf(load, 'topics')
  await load.write(concurrency, (value) => call(url, value))
}

const writeBatches = (form: 'json' | 'gzip' | 'lines') => async (load: Load) => {
  await load.createTopic()
  const url = `${await urlOf(load, 'topics')}/batch`
  const values = load.values(load.batch).map(String)
  const records = `{"records":[${values.map((value) => `{"value":${value}}`).join()}]}`
  const [body, headers] = {
    json: [Buffer.from(records), json] as const,
    gzip: [gzipSync(records), { ...json, 'Content-Encoding': 'gzip' }] as const,
    lines: [Buffer.from(values.join('\n')), { 'Content-Type': 'application/jsonl' }] as const,
  }[form]
  await load.measure(() => load.repeat(4, () => call(url, body, headers).then(() => load.batch)))
}

const readPages = (compression: Compression) => async (load: Load) => {
  await load.fill(compression)
  const url = `${await urlOf(load, 'topics')}/records?max=1000`
  let cursor = 'earliest'
  const next = async () => {
    const page = await call(`${url}&from=${cursor}`)
    cursor = stringAt(page, page.lastIndexOf('"cursor":"') + '"cursor":"'.length)
    return [...after(page, '{"partition":')].length
  }
  await load.measure(() => load.repeat(1, next))
}

async function readEvents(load: Load): Promise<void> {
  const count = await load.fill()
  const url = `${await urlOf(load, 'topics')}/events?from=earliest`
  let events: IncomingMessage | undefined
  await load.read(count, async (onRecord) => {
    events = await open(url)
    // Each event has one id, with one tilde for its partition. The first event is no record.
    let seen = 0
    events.on('data', (chunk: Buffer) => {
      for (const _ of after(chunk, '~')) if (seen++ > 0) onRecord()
    })
  })
  events?.destroy()
}

const work = (isBatched: boolean) => async (load: Load) => {
  await load.fill('none', Math.ceil(load.countMax / 4))
  const url = await urlOf(load, 'queues')
  await load.client.configureGroup(load.topic, { 'share.auto.offset.reset': 'earliest' })
  const query = `?group=${load.topic}`
  const next = async () => {
    const page = await call(`${url}/receive${query}&max=${isBatched ? load.batch : 1}`, '')
    const receipts = Array.from(after(page, '{"receipt":"'), (at) => stringAt(page, at))
    if (receipts.length > 0) await call(`${url}/acknowledge${query}`, JSON.stringify({ receipts }))
    return receipts.length
  }
  await next()
  await load.measure(() => load.repeat(1, next))
}

export const httpRows: Rows = {
  'http write single': writeEach(1),
  'http write parallel': writeEach(16),
  'http write batched': writeBatches('json'),
  'http write lines': writeBatches('lines'),
  'http write gzip': writeBatches('gzip'),
  'http read pages': readPages('none'),
  'http read zstd': readPages('zstd'),
  'http read events': readEvents,
  'http work single': work(false),
  'http work batched': work(true),
}
