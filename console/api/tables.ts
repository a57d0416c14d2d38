// The route for the state and the lag of a topic's Iceberg table.

import { describeTable } from '@samsa/kafka-client/tables'
import { get, type Route } from '../http/routes.ts'

export const tableRoutes: readonly Route[] = [
  get('/api/topics/:topic/table', ({ cluster, names }) =>
    describeTable(cluster, names.topic ?? ''),
  ),
]
