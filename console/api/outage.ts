// Keeps the console usable while brokers are dead but still in the metadata, as after the loss of
// the quorum. The client would retry for half a minute, and a few such requests of a user would
// hold up all others, the overview's too.

import { systemTimers } from '@samsa/base/timers'
import { timedOut, withTimeout } from '@samsa/base/with-timeout'
import { type ListedGroup, listGroups } from '@samsa/kafka-client/groups/groups'
import type { Survey } from '../history/survey.ts'
import { HttpError } from '../http/errors.ts'
import type { Call, Route } from '../http/routes.ts'
import { outageResponseMs } from '../limits.ts'

/** A GET route that gives up early, and names the cause, if nodes are known not to answer. */
export function givingUpInOutage(route: Route): Route {
  if (route.method !== 'GET') return route
  const handle = async (call: Call) => {
    const pending = route.handle(call)
    for (;;) {
      const response = await withTimeout(pending, outageResponseMs, systemTimers)
      if (response !== timedOut) return response
      const error = outageError(call)
      if (error !== null) throw error
    }
  }
  return { ...route, handle }
}

/** Null unless a broker is dead and still in the metadata. Then it also names the fenced ones. */
export function brokersDown(survey: Survey | undefined): string | null {
  if (!survey?.silent?.size) return null
  const fenced = survey.state.brokers.filter((one) => one.fenced).map(({ id }) => id)
  const down = [...new Set([...survey.silent, ...fenced])].toSorted((a, b) => a - b)
  return down.length === 1 ? `broker ${down.join()} is down` : `brokers ${down.join(', ')} are down`
}

function outageError({ watch }: Call): HttpError | null {
  const survey = watch?.last ?? undefined
  const causes = [
    brokersDown(survey),
    survey?.controller === 'silent' ? 'no controller answers' : null,
  ].filter((cause) => cause !== null)
  if (causes.length === 0) return null
  return new HttpError(503, `this cannot be loaded while ${causes.join(' and ')}: see the overview`)
}

/** The groups that this user may see, without those of brokers that are known not to answer. */
export async function groupsOf({ cluster, watch, seen }: Call): Promise<readonly ListedGroup[]> {
  const silent = watch?.silentBrokers
  return await (silent?.size ? listGroups(cluster, silent) : seen.groups())
}
