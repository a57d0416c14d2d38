// The route that lists mirrors with their lag and problems.

import { describeMirrors } from '@samsa/kafka-client/mirror/requests'
import { problemsOf } from '@samsa/kafka-client/mirror/status'
import { type Call, get, type Route } from '../http/routes.ts'
import type { MirrorsView } from '../model.ts'

export const mirrorRoutes: readonly Route[] = [get('/api/mirrors', view)]

async function view({ cluster }: Call): Promise<MirrorsView> {
  const mirrors = (await describeMirrors(cluster)).map((mirror) => ({
    ...mirror,
    problems: problemsOf(mirror),
    topics: mirror.topics.map(({ partitions: _partitions, ...topic }) => topic),
  }))
  return { mirrors }
}
