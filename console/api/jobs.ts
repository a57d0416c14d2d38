// Routes for the jobs of a job queue (docs/guides/jobs.md). An id is no part of a path, because it
// can be any text.

import { text } from '@samsa/base/json-shape'
import {
  changeJob,
  getJob,
  listJobs,
  UnchangedJobError,
  unknownJob,
} from '@samsa/kafka-client/queues/jobs'
import { isGroupPaused, pauseGroup } from '@samsa/kafka-client/queues/share-groups'
import { type JobPage, type JobView, jobChanges } from '@samsa/proto/jobs'
import { jobGroupOf } from '@samsa/proto/record/jobs'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, type Route } from '../http/routes.ts'
import { jobsListedMax, previewBytes } from '../limits.ts'

const path = '/api/topics/:topic/jobs'

const groupOf = ({ names }: Call) => jobGroupOf(names.topic ?? '')

export const jobRoutes: readonly Route[] = [
  get(path, list),
  get(`${path}/one`, one),
  get(`${path}/paused`, async (call) => ({
    isPaused: await isGroupPaused(call.cluster, groupOf(call)),
  })),
  ...(['pause', 'resume'] as const).map((what) =>
    change(`${path}/${what}`, { action: `${what}-jobs`, fields: [] }, (call) =>
      pauseGroup(call.cluster, groupOf(call), what === 'pause'),
    ),
  ),
  ...jobChanges.map((what) =>
    change(`${path}/${what}`, { action: `${what}-job`, fields: ['id'] }, async (call) => {
      const job = { queue: call.names.topic ?? '', id: fieldsOf(call.fields, { id: text }).id }
      await changeJob(call.cluster, job, what).catch((error: unknown) => {
        throw error instanceof UnchangedJobError ? new HttpError(409, error.message) : error
      })
    }),
  ),
]

/** Without the data, and with only the beginning of long texts. */
async function list({ cluster, names, query }: Call): Promise<JobPage> {
  const asked = { state: query.get('state') ?? '', cursor: query.get('cursor') ?? '' }
  const page = await listJobs(cluster, { queue: names.topic ?? '', limit: jobsListedMax, ...asked })
  const jobs = page.jobs.map((job): JobView => {
    const [result = null, error = null] = [job.result, job.error].map((text) =>
      text?.slice(0, previewBytes),
    )
    return { ...job, valueBase64: null, headers: {}, result, error }
  })
  return { ...page, jobs }
}

async function one({ cluster, names, query }: Call): Promise<JobView> {
  const name = { queue: names.topic ?? '', id: query.get('id') ?? '' }
  const job = await getJob(cluster, name)
  if (job === undefined) throw new HttpError(404, unknownJob(name))
  return job
}
