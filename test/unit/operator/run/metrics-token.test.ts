// The token of the operator's own metrics.

import { expect, it, onTestFinished } from 'vitest'
import { decoded } from '../../../../operator/pki/authority.ts'
import { metricsToken } from '../../../../operator/run/metrics-token.ts'
import { connect } from '../../../support/kube-api/connect.ts'
import { KubeApiServer } from '../../../support/kube-api/server.ts'

it('replicas that start together agree on one token, and keep it in the Secret', async () => {
  const server = await KubeApiServer.start()
  onTestFinished(() => server.close())
  const place = { collection: 'v1/secrets', namespace: 'ns', name: 'metrics' }
  const read = () => metricsToken(connect(server), 'ns', 'metrics')
  await expect(read()).rejects.toThrow('there is no Secret metrics')
  server.store.create(place, { metadata: {} })
  const tokens = [...(await Promise.all([read(), read(), read()])), await read()]
  const { token } = decoded(server.store.get(place)['data'] as Record<string, string>)
  expect(token?.length).toBeGreaterThanOrEqual(32)
  expect(tokens).toEqual([token, token, token, token])
})
