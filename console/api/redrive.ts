// Routes that send one dead letter, or all of a group, back to their topics, as `samsa group
// redrive` does, and tell first what that would do.

import { text, wholeNumber } from '@samsa/base/json-shape'
import { planRedrive, type RedrivePlan, redrive } from '@samsa/kafka-client/queues/redrive'
import { HttpError } from '../http/errors.ts'
import { type Fields, fieldsOf } from '../http/fields.ts'
import { type Call, change, get, type Route } from '../http/routes.ts'
import { redriveTimeMs } from '../limits.ts'
import type { RedrivePreview, RedriveResult } from '../model.ts'
import { queueRead } from './records.ts'

const audited = { action: 'redrive', fields: ['group', 'partition', 'offset', 'all'] }

export const redriveRoutes: readonly Route[] = [
  get('/api/topics/:topic/redrive', preview),
  change('/api/topics/:topic/redrive', audited, send),
]

async function preview(call: Call): Promise<RedrivePreview> {
  const { query } = call
  const [partition, offset] = ['partition', 'offset'].map((name) => Number(query.get(name) ?? ''))
  return {
    refusal: refusalOf(await planOf(call, { group: query.get('group'), partition, offset })),
  }
}

async function send(call: Call): Promise<RedriveResult> {
  const { cluster, fields } = call
  const plan = await planOf(call, fields)
  const refusal = refusalOf(plan)
  if (refusal !== null) throw new HttpError(409, refusal)
  const signal = AbortSignal.any([cluster.signal, AbortSignal.timeout(redriveTimeMs)])
  const options = { perSecondMax: 1_000, signal, onSent: () => undefined }
  const { sent, refusals } = await redrive(cluster, plan, options)
  const gone = 'the dead letter has no copy of the message, and the original was deleted'
  const reason = refusals[0]?.reason ?? gone
  if (sent === 0) throw new HttpError(409, reason)
  if (signal.aborted || plan.isCut) return { sent, rest: 'they are many, so redrive again' }
  const planned = plan.parts.reduce((sum, { letters }) => sum + letters, 0)
  return { sent, rest: sent < planned ? reason : null }
}

async function planOf(call: Call, fields: Fields): Promise<RedrivePlan> {
  const one = () => fieldsOf(fields, { partition: wholeNumber, offset: wholeNumber })
  const all = { topics: [], reasons: [], fromMs: -Infinity, toMs: Infinity }
  const filter = {
    ...all,
    group: fieldsOf(fields, { group: text }).group,
    ...(fields.all !== true && { only: [one()] }),
  }
  const topic = call.names.topic ?? ''
  // The cached topic may lack partitions that were added since.
  await call.cluster.refresh([topic])
  return await queueRead(call, () => planRedrive(call.cluster, topic, filter))
}

function refusalOf({ parts, missingTopics: [missing] }: RedrivePlan): string | null {
  if (parts.length === 0) return 'this dead letter was already redriven, or was deleted'
  return missing === undefined ? null : `its topic ${missing} does not exist any more`
}
