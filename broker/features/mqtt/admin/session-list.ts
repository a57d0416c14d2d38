// Lists the sessions of all brokers by client id, and answers such requests of the others. Fails
// rather than give a list that lacks some.

import type { MetadataImage } from '@samsa/controller/image'
import { mqttSessionsTopic } from '@samsa/controller/topic-names'
import type { MqttPage, SessionInfo } from '@samsa/proto/kafka/mqtt-admin'
import type { Gateway, LinksOf } from '../../../peer/gateway/service.ts'
import { BrokerError } from '../../../runtime/errors.ts'
import { TimeSlices } from '../../../runtime/time-slices.ts'
import { calls } from '../calls.ts'
import { firstPage, pageItemsMax } from './page.ts'
import type { Query } from './types.ts'

const responseTimeoutMs = 5_000

type Page = MqttPage<SessionInfo>
type Named = Pick<SessionInfo, 'clientId' | 'principal'>
export type View = Named & { describe(): SessionInfo }

const byClientId = (a: Named, b: Named) => (a.clientId < b.clientId ? -1 : 1)

export class SessionList {
  readonly #links: LinksOf<typeof calls.sessionList>

  constructor(gateway: Gateway, views: () => Iterable<View>) {
    this.#links = gateway.serve(calls.sessionList, {
      onCall: (_link, query) => ownPage(views(), query),
    })
  }

  async page({ brokers, topicsByName }: MetadataImage, query: Query): Promise<Page> {
    const live = [...brokers.values()].filter(({ fenced }) => !fenced).map(({ id }) => id)
    const shards = topicsByName.get(mqttSessionsTopic)?.partitions ?? []
    if (shards.some(({ leader }) => !live.includes(leader))) {
      const why = `a partition of ${mqttSessionsTopic} has no leader`
      throw new BrokerError('COORDINATOR_NOT_AVAILABLE', why)
    }
    const responses = live.map((id) => this.#links.linkTo(id).call(query, responseTimeoutMs))
    return merged(await Promise.all(responses))
  }
}

/** Sorts only the first ones: a broker may have 100,000. */
export async function ownPage(views: Iterable<View>, { about, after }: Query): Promise<Page> {
  const slices = new TimeSlices()
  const first: View[] = []
  const searched = about.toUpperCase()
  const isFound = (name: string) => name.toUpperCase().includes(searched)
  let ceiling: string | undefined
  for (const view of views) {
    if (slices.isOver) await slices.next()
    const { clientId, principal } = view
    if (clientId <= after || clientId > (ceiling ?? clientId)) continue
    if (!isFound(clientId) && !isFound(principal.slice('User:'.length))) continue
    if (first.push(view) < 2 * pageItemsMax) continue
    // One more than a page shows that another follows.
    first.sort(byClientId).splice(pageItemsMax + 1)
    ceiling = first.at(-1)?.clientId
  }
  return await firstPage(described(first.sort(byClientId)), ({ clientId }) => clientId)
}

function* described(views: readonly View[]): Generator<SessionInfo> {
  for (const view of views) yield view.describe()
}

/** Ends where the first of the brokers' pages does. */
export function merged(pages: readonly Page[]): Page {
  const [next = null] = pages.flatMap((page) => page.next ?? []).sort()
  const items = pages.flatMap((page) => page.items).sort(byClientId)
  return { items: items.filter(({ clientId }) => next === null || clientId <= next), next }
}
