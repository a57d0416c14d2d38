// Routes for the search box: the names of queues, subjects and MQTT clients. A list is empty if the
// cluster does not have that feature, or if the user may not list it.

import { IncompatibleError } from '@samsa/kafka-client/errors'
import { mqttPage } from '@samsa/kafka-client/mqtt'
import { listQueues } from '@samsa/kafka-client/queues/queues'
import { statusOf } from '../http/errors.ts'
import { type Call, get, type Route } from '../http/routes.ts'
import { searchTextMax } from '../limits.ts'
import type { NamedQueue } from '../session.ts'

export const nameRoutes: readonly Route[] = [
  get('/api/names/queues', (call) => ifAvailable(queues(call))),
  get('/api/names/subjects', (call) => ifAvailable(subjects(call))),
  get('/api/names/mqtt-clients', (call) => ifAvailable(mqttClients(call))),
]

async function queues({ cluster }: Call): Promise<NamedQueue[]> {
  return (await listQueues(cluster)).map(({ vhost, name }) => ({ vhost, name }))
}

async function subjects({ schemas, isOther }: Call): Promise<readonly string[]> {
  // Another registry is asked with the console's password, whatever this person may see.
  if (schemas === null || (isOther && !schemas.registry.isOfCluster)) return []
  return await schemas.registry.subjects()
}

/** The brokers search, as a fleet is too large to load. */
async function mqttClients({ cluster, query }: Call): Promise<string[]> {
  const text = (query.get('find') ?? '').slice(0, searchTextMax)
  return (await mqttPage(cluster, 'sessions', text)).items.map(({ clientId }) => clientId)
}

async function ifAvailable<T>(listing: Promise<readonly T[]>): Promise<readonly T[]> {
  try {
    return await listing
  } catch (error) {
    if (error instanceof IncompatibleError || statusOf(error) === 403) return []
    throw error
  }
}
