// The tables' thread on a store of S3.

import { TableThread } from '@samsa/broker/features/tables/thread/table-thread'
import type { Host } from '@samsa/broker/features/tables/types'
import type { Table } from '@samsa/controller/tables/fields'
import { expect, it, onTestFinished, vi } from 'vitest'
import { accessOf } from '../../../../support/bucket/access.ts'
import { mockS3, respond } from '../../../../support/bucket/mock-s3.ts'

it('tells readers an endpoint that only a variable has, and no credentials', async () => {
  const { endpoint, configs } = await mockS3([respond(200, '{}')])
  const { 'samsa.bucket.endpoint': _, ...rest } = configs
  vi.stubEnv('AWS_ENDPOINT_URL_S3', endpoint)
  vi.stubEnv('AWS_REGION', 'home')
  const thread = new TableThread({} as Host, () => ({ bucket: accessOf(rest), catalog: null }))
  onTestFinished(async () => {
    vi.unstubAllEnvs()
    await thread.stop()
  })
  const table = { folder: 't', location: 's3://name/p/t' } as Table
  expect(await thread.load(table, 's3://name/p/t/one.json')).toEqual({
    metadataLocation: 's3://name/p/t/one.json',
    metadata: '{}',
    config: {
      's3.endpoint': endpoint,
      's3.path-style-access': 'true',
      's3.region': 'home',
      'client.region': 'home',
    },
  })
})
