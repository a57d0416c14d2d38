// The features of a node. Nothing else in the core names one.

import { ConfigCatalog } from '../config/catalog.ts'
import { balance } from './balance/feature.ts'
import type { Feature } from './feature.ts'
import { jobs } from './jobs/feature.ts'
import { mirrors } from './mirrors/feature.ts'
import { mqtt } from './mqtt/feature.ts'
import { rabbitmq } from './rabbitmq/feature.ts'
import { rest } from './rest/feature.ts'
import { rocketmq } from './rocketmq/feature.ts'
import { schemas } from './schemas/feature.ts'
import { tables } from './tables/feature.ts'
import { tiering } from './tiering/feature.ts'

/** They start in this order, and close in reverse. A feature may use those before it. */
export const features: readonly Feature[] = [
  schemas,
  rabbitmq,
  mqtt,
  jobs,
  rest,
  rocketmq,
  mirrors,
  tiering,
  tables,
  balance,
]

export const catalog = new ConfigCatalog(features)
