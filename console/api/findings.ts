// Routes for the findings of `samsa doctor`. The doctor runs with the rights of the person who
// asks, as findings name topics and groups. It takes seconds, so no request waits for it: the page
// asks again.

import { LimitedTasks } from '@samsa/base/limited-tasks'
import { ClientError } from '@samsa/kafka-client/client-error'
import { type Call, get, query, type Route } from '../http/routes.ts'
import { concurrentDiagnosesMax, diagnosisKeptMs, failedDiagnosisKeptMs } from '../limits.ts'
import type { Findings } from '../model.ts'
import { latestSurvey, refuseWithoutDescribe } from './visibility.ts'

interface Run {
  /** The keys of the cluster's problems when it began. */
  readonly problems: string
  findings: Findings
  expiresMs: number
}

export function findingRoutes(): Route[] {
  /** By the person's client, so that a run ends with the session. */
  const runs = new WeakMap<Call['cluster'], Run>()
  const running = new LimitedTasks(concurrentDiagnosesMax)

  const findingsOf = async (call: Call, isForced: boolean): Promise<Findings> => {
    const { cluster, watch } = call
    const survey = await latestSurvey(call)
    await refuseWithoutDescribe(call, survey)
    // Requests to a silent controller would hold up this person's other pages.
    if (survey?.controller === 'silent') {
      return { diagnosis: null, isRunning: false, failure: 'no controller answers' }
    }
    const problems = (watch?.problems ?? []).map(({ key }) => key).join()
    const last = runs.get(cluster)
    const isSame = last?.problems === problems
    if (last?.findings.isRunning) {
      return isSame ? last.findings : { ...last.findings, diagnosis: null }
    }
    if (isSame && !isForced && Date.now() < last.expiresMs) return last.findings
    const diagnosis = isSame ? last.findings.diagnosis : null
    const run = { problems, findings: { diagnosis, isRunning: true, failure: null }, expiresMs: 0 }
    runs.set(cluster, run)
    // Not awaited: it never rejects, and later requests get its result.
    void running.run(() => complete(run, cluster))
    return run.findings
  }

  return [
    get('/api/findings', (call) => findingsOf(call, false)),
    query('/api/findings', (call) => findingsOf(call, true)),
  ]
}

async function complete(run: Run, cluster: Call['cluster']): Promise<void> {
  try {
    const { diagnose } = await import('@samsa/doctor/diagnose')
    run.findings = { diagnosis: await diagnose(cluster), isRunning: false, failure: null }
    run.expiresMs = Date.now() + diagnosisKeptMs
  } catch (error) {
    const failure =
      error instanceof ClientError ? error.message : 'an internal error; samsa doctor shows it'
    run.findings = { diagnosis: null, isRunning: false, failure }
    run.expiresMs = Date.now() + failedDiagnosisKeptMs
  }
}
