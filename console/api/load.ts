// The route for how busy the brokers are, and what the cluster does about it.

import { describeLoad } from '@samsa/kafka-client/nodes/load'
import { type Call, get, type Route } from '../http/routes.ts'
import type { LoadView } from '../model.ts'

export const loadRoutes: readonly Route[] = [get('/api/load', view)]

async function view({ cluster }: Call): Promise<LoadView> {
  const { brokers = [], status = null } = (await describeLoad(cluster)) ?? {}
  return { brokers: brokers.map(({ id, cpuFraction }) => ({ id, cpuFraction })), status }
}
