// `samsa job list`, `describe`, `retry`, `promote` and `remove`: the jobs of a job queue.

import { isUtf8 } from 'node:buffer'
import { printable } from '@samsa/base/text'
import type { Cluster } from '@samsa/kafka-client/cluster'
import {
  changeJob,
  getJob,
  listJobs,
  UnchangedJobError,
  unknownJob,
} from '@samsa/kafka-client/queues/jobs'
import { type JobChange, type JobView, listedStates, reported } from '@samsa/proto/jobs'
import { jobsPerCallMax } from '@samsa/proto/record/jobs'
import { defineClientCommand } from '../command/client-command.ts'
import { confirm, named, yesOption } from '../command/confirm.ts'
import { write } from '../command/io.ts'
import { choice, integer, withDefault } from '../command/options.ts'
import { CommandError } from '../errors.ts'
import { note, printJson, printTable } from '../format/print.ts'

const cellLengthMax = 60

export const jobList = defineClientCommand({
  positionals: '<queue>',
  positionalsMin: 1,
  positionalsMax: 1,
  options: {
    state: choice(listedStates, 'Only the jobs in this state.'),
    limit: withDefault(integer('N', 'Jobs to show of each state.', { min: 1 }), 20),
  },
  notes: `Completed jobs come newest first. 'samsa group describe QUEUE.queue' counts the jobs.

Examples:
  samsa job list mails
  samsa job list mails --state failed --limit 1000 --json`,
  async run({ options: { state, limit }, positionals: [queue = ''], cluster, io, json }) {
    const all: JobView[] = []
    const cut: string[] = []
    for (const one of state === undefined ? listedStates : [state]) {
      // One more tells whether there are more.
      const jobs = await firstJobs(cluster, { queue, state: one, limit: limit + 1 })
      for (const job of jobs.slice(0, limit)) all.push(job)
      if (jobs.length > limit) cut.push(one)
    }
    if (json) await printJson(io, all.map(jsonOf))
    else {
      await printTable<JobView>(
        io,
        [
          { title: 'ID', value: ({ id }) => id },
          { title: 'NAME', value: ({ name }) => name || null },
          { title: 'STATE', value: (job) => job.state },
          { title: 'ATTEMPTS', value: ({ attempts }) => attempts },
          { title: 'TIME', value: (job) => timeOf(job.runAt ?? job.finishedOn ?? job.timestamp) },
          { title: 'PROGRESS', value: ({ progress }) => cell(progress) },
          { title: 'RESULT OR ERROR', value: ({ result, error }) => cell(result ?? error) },
        ],
        all,
      )
    }
    if (all.length === 0) await note(io, `queue ${queue} has no ${state ? `${state} ` : ''}jobs`)
    if (cut.length > 0) await note(io, `more jobs are ${cut.join(', ')}: raise --limit`)
  },
})

async function firstJobs(cluster: Cluster, asked: { queue: string; state: string; limit: number }) {
  const jobs: JobView[] = []
  for (let cursor: string | null = ''; cursor !== null && jobs.length < asked.limit;) {
    const limit = Math.min(asked.limit - jobs.length, jobsPerCallMax)
    const page = await listJobs(cluster, { ...asked, limit, cursor })
    jobs.push(...page.jobs)
    cursor = page.cursor
  }
  return jobs
}

export const jobDescribe = defineClientCommand({
  positionals: '<queue> <id>',
  positionalsMin: 2,
  positionalsMax: 2,
  options: {},
  notes: `Example:
  samsa job describe mails welcome-17`,
  async run({ positionals: [queue = '', id = ''], cluster, io, json }) {
    const job = await getJob(cluster, { queue, id })
    if (job === undefined) throw new CommandError(unknownJob({ queue, id }))
    if (json) return printJson(io, jsonOf(job))
    const facts = {
      Id: job.id,
      Name: job.name || null,
      State: job.state,
      Attempts: String(job.attempts),
      Added: timeOf(job.timestamp),
      Due: timeOf(job.runAt),
      Started: timeOf(job.processedOn),
      Finished: timeOf(job.finishedOn),
      'Order key': job.orderKey,
      Headers: Object.keys(job.headers).length === 0 ? null : JSON.stringify(job.headers),
      Data: dataText(job) ?? (job.valueBase64 && `${job.valueBase64} (base64)`),
      Progress: job.progress,
      Result: job.result,
      Error: job.error,
    }
    for (const [label, text] of Object.entries(facts)) {
      const lines = text?.split('\n').map(printable).join('\n'.padEnd(12))
      if (lines !== undefined) await write(io.stdout, `${`${label}:`.padEnd(11)}${lines}\n`)
    }
  },
})

function changing(change: JobChange, done: string, notes: string) {
  return defineClientCommand({
    positionals: '<queue> <id>...',
    positionalsMin: 2,
    positionalsMax: Infinity,
    options: change === 'remove' ? { yes: yesOption } : {},
    notes: `${notes}

Example:
  samsa job ${change} mails welcome-17`,
    async run(invocation) {
      const { positionals, cluster, io, json, options } = invocation
      const [queue = '', ...ids] = positionals
      const prompt = { ...invocation, options: { yes: options.yes !== false } }
      await confirm(prompt, () => [`This removes ${named(ids, 'job')} of queue ${queue}.`])
      const changed: string[] = []
      const problems: string[] = []
      for (const id of ids) {
        try {
          await changeJob(cluster, { queue, id }, change)
        } catch (error) {
          if (!(error instanceof UnchangedJobError)) throw error
          problems.push(error.message)
          continue
        }
        changed.push(id)
        if (!json) await note(io, `${done} job ${id}`)
      }
      if (json) await printJson(io, { queue, [done]: changed })
      if (problems.length > 0) throw new CommandError(problems.join('; '))
    },
  })
}

export const jobRetry = changing(
  'retry',
  'retried',
  "The job gets new attempts. To retry all failed jobs, run 'samsa group redrive QUEUE.queue'.",
)
export const jobPromote = changing('promote', 'promoted', 'That also ends the wait for a retry.')
export const jobRemove = changing(
  'remove',
  'removed',
  "A running job stays. To remove all waiting jobs, run 'samsa group purge QUEUE.queue'.",
)

function jsonOf(job: JobView) {
  const { valueBase64, ...rest } = job
  const text = dataText(job)
  const data = text === null ? { data: null, dataBase64: valueBase64 } : { data: reported(text) }
  const [progress = null, result = null] = [job.progress, job.result].map(reported)
  return { ...rest, ...data, progress, result }
}

function dataText({ valueBase64 }: JobView): string | null {
  const bytes = valueBase64 === null ? null : Buffer.from(valueBase64, 'base64')
  return bytes !== null && isUtf8(bytes) ? bytes.toString() : null
}

function timeOf(ms: number | null): string | null {
  return ms === null ? null : new Date(ms).toISOString()
}

function cell(text: string | null): string | null {
  const [line = null] = text?.split('\n', 1) ?? []
  return line !== null && line.length > cellLengthMax ? `${line.slice(0, cellLengthMax)}…` : line
}
