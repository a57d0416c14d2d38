// What an operator tries to do after its lease is over.

import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ClusterAdmin } from '../../../../operator/cluster/admin.ts'
import { KubeClient } from '../../../../operator/kube/client.ts'
import { KubeUnreachableError } from '../../../../operator/kube/errors.ts'
import { LeaderLease } from '../../../../operator/kube/leader-lease.ts'
import { kinds } from '../../../../operator/kube/objects.ts'
import {
  Fence,
  fencedAdmin,
  fencedTransport,
  LeaseOverError,
} from '../../../../operator/run/fence.ts'
import { waitFor } from '../../../support/conformance/wait.ts'
import { FakeTime } from '../../../support/fake-time.ts'
import { connect } from '../../../support/kube-api/connect.ts'
import { KubeApiServer } from '../../../support/kube-api/server.ts'
import { FakeCluster } from '../../../support/operator/fake-cluster.ts'

const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a', namespace: 'ns' } }

let server: KubeApiServer
let time: FakeTime
let lease: LeaderLease
let fence: Fence
let client: KubeClient

beforeEach(async () => {
  server = await KubeApiServer.start()
  time = new FakeTime()
  const unfenced = connect(server)
  lease = new LeaderLease({
    client: unfenced,
    namespace: 'ns',
    name: 'operator',
    identity: 'a',
    durationMs: 15_000,
    renewMs: 2_000,
    timers: { nowMs: () => time.monotonicMs(), schedule: (ms, act) => time.schedule(ms, act) },
    wallMs: () => time.nowMs(),
    random: () => 0.5,
    onElected: () => {},
    onLost: () => {},
    onError: () => {},
  })
  lease.start()
  await waitFor(() => lease.isLeader, { what: 'the lease', timeoutMs: 5_000 })
  fence = new Fence(() => lease.isLeader)
  const transport = fencedTransport(unfenced.transport, fence)
  client = new KubeClient({ transport, timeoutMs: 5_000 })
})

afterEach(async () => {
  await lease.close()
  client.transport.close()
  await server.close()
})

describe('an operator whose lease is over', () => {
  it('writes nothing, even if it stalled and no timer has fired yet', async () => {
    await client.apply(kinds.secret, secret)
    const before = server.requests.length
    // No timer has fired: only the clock shows that the lease is over.
    time.stall(10_000)
    await expect(client.apply(kinds.secret, secret)).rejects.toBeInstanceOf(LeaseOverError)
    await expect(client.delete(kinds.secret, secret)).rejects.toBeInstanceOf(LeaseOverError)
    expect(server.requests).toHaveLength(before)
  })

  it('sends no admin request to a cluster', async () => {
    const cluster = new FakeCluster(server.store)
    const admin: ClusterAdmin = fencedAdmin(cluster, fence)
    const { signal } = new AbortController()
    await admin.removeVoter(1, 'dir-1', signal)
    time.stall(10_000)
    await expect(admin.removeVoter(2, 'dir-2', signal)).rejects.toBeInstanceOf(LeaseOverError)
    expect(cluster.calls).toEqual(['remove voter 1'])
  })

  it('aborts its requests in flight', async () => {
    server.fault = ({ path }) =>
      path.includes('secrets') ? { status: 0, isSilent: true } : undefined
    const failed = client.apply(kinds.secret, secret)
    const refused = expect(failed).rejects.toBeInstanceOf(KubeUnreachableError)
    await waitFor(() => server.requests.some((line) => line.includes('secrets')), {
      what: 'the request',
      timeoutMs: 5_000,
    })
    fence.close()
    await refused
  })

  it('keeps the fence of that term closed even if it holds the lease again', async () => {
    fence.close()
    expect(lease.isLeader).toBe(true)
    await expect(client.apply(kinds.secret, secret)).rejects.toBeInstanceOf(LeaseOverError)
  })
})
