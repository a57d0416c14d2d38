// What has become of the messages of a queue, as jobs (../../jobs/): by id or state, and as events.

import { anyObject, flag, integers, listOf, objectOf, orNull, text } from '@samsa/base/json-shape'
import {
  hasEnded,
  type JobEventView,
  type JobView,
  jobChanges,
  jobEventNames,
  jobStates,
  listedStates,
} from '@samsa/proto/jobs'
import { eventsWaitMsMax } from '../../jobs/limits.ts'
import { refuse } from '../errors.ts'
import type { Call } from '../http/call.ts'
import { type Parameter } from '../http/parameters.ts'
import type { Route } from '../http/route.ts'
import { anyJson, base64 } from '../json/fields.ts'
import { jsonIn } from '../json/scan.ts'
import { Output, showPart } from '../json/show-record.ts'
import { jobRecheckMs } from '../limits.ts'
import { max } from './read.ts'
import { integer, json } from './shapes.ts'

const query = (name: string, description: string, schema: Parameter['schema']): Parameter => ({
  name,
  in: 'query',
  description,
  schema,
})
const state = query('state', 'The default is waiting.', { type: 'string', enum: listedStates })
const cursor = query('cursor', 'Of the previous response.', {
  type: 'string',
  pattern: '^[0-9]{1,15}(\\.[0-9]{1,15})*$',
})
const waitMs = (what: string) =>
  query('waitMs', `How long to wait for ${what}. The default is 0.`, integers(0, eventsWaitMsMax))

const reported = { progress: anyJson, result: anyJson, error: text }
const job = objectOf(
  {
    id: text,
    name: text,
    state: { enum: jobStates },
    attempts: integer,
    headers: anyObject,
  },
  {
    value: anyJson,
    valueText: text,
    valueBase64: base64,
    orderKey: text,
    ...reported,
    timestamp: integer,
    processedOn: integer,
    finishedOn: integer,
    runAt: integer,
  },
)
const event = objectOf(
  { event: { enum: jobEventNames }, jobId: text, timestamp: integer },
  reported,
)

const summaries = {
  remove: 'Removes a job that is not running, and frees its id.',
  retry: 'Adds a failed job again.',
  promote: 'Has a delayed job run now.',
}

export const jobRoutes: readonly Route[] = [
  {
    name: 'listJobs',
    method: 'GET',
    path: '/queues/{queue}/jobs',
    summary: 'Lists the jobs in a state.',
    parameters: [state, max(100), cursor],
    returns: json(objectOf({ jobs: listOf(job), cursor: orNull(text) })),
    handle: list,
  },
  {
    name: 'getJob',
    method: 'GET',
    path: '/queues/{queue}/jobs/{id}',
    summary: 'Tells the state, the progress and the result of a job.',
    parameters: [waitMs('the end of the job')],
    returns: json(job),
    handle: get,
  },
  ...jobChanges.map(
    (change): Route => ({
      name: `${change}Job`,
      method: 'POST',
      path: `/queues/{queue}/jobs/{id}/${change}`,
      summary: summaries[change],
      returns: json(objectOf({ changed: flag })),
      async handle(call) {
        const request = { queue: call.topic('WRITE').name, id: call.name('id') ?? '', change }
        return { json: { changed: await (await call.rest.jobs()).change(call.caller, request) } }
      },
    }),
  ),
  {
    name: 'jobEvents',
    method: 'GET',
    path: '/queues/{queue}/events',
    summary: 'Tells what has happened to jobs since the cursor.',
    parameters: [cursor, waitMs('an event')],
    returns: json(objectOf({ events: listOf(event), cursor: text })),
    handle: events,
  },
]

async function admit(call: Call) {
  const queue = call.topic('READ').name
  await call.throttle('fetchBytes')
  const [cursor, waitMs] = [call.parameters.text('cursor'), call.parameters.number('waitMs')]
  return { jobs: await call.rest.jobs(), queue, cursor: cursor ?? '', waitMs: waitMs ?? 0 }
}

async function list(call: Call) {
  const { jobs, ...request } = await admit(call)
  const [state, limit] = [call.parameters.text('state'), call.parameters.number('max')]
  const page = await jobs.list(call.caller, {
    ...request,
    state: state ?? 'waiting',
    limit: limit ?? 100,
  })
  return reply(
    call,
    `{"jobs":[${page.jobs.map(show).join()}],"cursor":${JSON.stringify(page.cursor)}}`,
  )
}

async function get(call: Call) {
  const { caller, signal, rest } = call
  const { jobs, queue, waitMs } = await admit(call)
  const id = call.name('id') ?? ''
  const nowMs = () => rest.services.clock.monotonicMs()
  const endMs = nowMs() + waitMs
  const read = (cursor: string, waitMs: number) =>
    jobs.events(caller, { queue, cursor, waitMs, signal })
  let cursor = waitMs > 0 ? (await read('', 0)).cursor : ''
  for (;;) {
    const [job] = (await jobs.get(caller, { queue, ids: [id], withoutValues: false })).jobs
    if (job === undefined) refuse('noJob', `the queue ${queue} does not know the job ${id}`)
    if (hasEnded(job.state) || nowMs() >= endMs || signal.aborted) return reply(call, show(job))
    // Some jobs end without an event.
    const untilMs = Math.min(endMs, nowMs() + jobRecheckMs)
    for (let isNews = false; !isNews && nowMs() < untilMs && !signal.aborted;) {
      const page = await read(cursor, Math.max(0, untilMs - nowMs()))
      cursor = page.cursor
      isNews = page.events.some(({ jobId }) => jobId === id)
    }
  }
}

async function events(call: Call) {
  const { jobs, ...request } = await admit(call)
  const page = await jobs.events(call.caller, { ...request, signal: call.signal })
  return reply(call, `{"events":[${page.events.map(show).join()}],"cursor":"${page.cursor}"}`)
}

function reply(call: Call, json: string) {
  call.exchange.checkResponseRoom(json.length)
  call.quota.charge('fetchBytes', json.length)
  return { json }
}

/** Leaves out what is null. JSON passes as it is, because a parse would round large numbers. */
function show(one: JobView | JobEventView): string {
  const members = Object.entries(one).map(([name, value]) => {
    if (value === null) return []
    if (name === 'valueBase64') {
      const output = new Output()
      showPart(output, 'value', Buffer.from(value, 'base64'), 'json')
      return output.bytes.toString()
    }
    const raw = name === 'progress' || name === 'result' ? jsonIn(Buffer.from(value)) : null
    return `"${name}":${raw === null ? JSON.stringify(value) : raw.toString()}`
  })
  return `{${members.flat().join()}}`
}
