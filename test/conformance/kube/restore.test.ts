// A cluster is deleted with its volumes, twice, and the same spec brings back everything from the
// bucket. A spec that would lose records is held back.

import { randomBytes } from 'node:crypto'
import { addressText } from '@samsa/proto/address'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { kinds } from '../../../operator/kube/objects.ts'
import { samsaOutput } from '../../support/cli/run-cli.ts'
import { Minio } from '../../support/conformance/minio.ts'
import { conformanceSuite } from '../../support/conformance/suite.ts'
import { kubeClient, kubectl } from '../../support/kube/kube.ts'
import { helmInstall } from '../../support/kube/release.ts'
import { conditionOf, TestCluster } from '../../support/kube/test-cluster.ts'

/** The first node's address, reachable from pods on all nodes. */
const host = process.env['SAMSA_KUBE_IP'] === 'ipv6' ? '[fd89::1]' : '10.89.0.1'
const patiently = { timeout: 180_000, interval: 1_000 }
const tiered = { partitions: 1, config: { 'remote.storage.enable': 'true' } }

conformanceSuite('a cluster with a bucket', ['minio'], () => {
  beforeAll(() => helmInstall())

  it('returns with its records, users, rights and positions', async () => {
    const minio = await Minio.start({ host })
    onTestFinished(() => minio.close())
    const secret = { secretName: 'bucket' }
    const stringData = { ...minio.variables, keys: `a = ${randomBytes(32).toString('base64')}` }
    const place = { url: `s3://${minio.bucket}/kube`, endpoint: minio.endpoint }
    const spec = {
      bucket: { ...place, credentials: secret, encryption: secret },
      authorization: { superUsers: ['User:ANONYMOUS'] },
      deletionPolicy: 'Delete',
      restore: {},
    }
    const cluster = await TestCluster.start('restore', spec, [{ name: 'bucket', stringData }])
    onTestFinished(() => cluster.close())
    const samsa = (line: string, input = '') =>
      samsaOutput(cluster.addresses.map(addressText).join(), line.split(' '), { input })

    await cluster.topic('events', tiered)
    // No resource names the rest, so only the restore can bring it back.
    await samsa('topic create prices --config cleanup.policy=compact')
    for (let count = 0; count < 20; count++)
      await samsa(`topic create ${'long-'.repeat(40)}${count}`)
    await samsa('user add alice', 'a long password')
    await samsa('acl add --principal User:alice --topic events --operation Read')
    await samsa('produce -t prices -K :', 'tea:3\n')
    await samsa('produce -t events', 'one\ntwo\n')
    expect(await samsa('consume events -e -g billing')).toBe('one\ntwo\n')
    await samsa('produce -t events', 'three\n')
    await samsa('backup now')

    const { clusterId } = await cluster.status()
    const owned = ['pods,pvc,secrets,services,sa,pdb,netpol', '-l', 'samsa.io/cluster']
    const lose = async () => {
      await kubeClient().delete(kinds.kafkaCluster, await cluster.get())
      const left = () => kubectl('-n', cluster.namespace, 'get', ...owned, '-o', 'name')
      await expect.poll(left, patiently).toBe('')
    }
    await lose()

    await cluster.create(spec)
    await cluster.ready(patiently.timeout)
    await cluster.findBrokers()
    const pods = await cluster.incarnations()
    for (const topic of ['events', 'prices']) await cluster.inSync(topic)
    await cluster.topic('events', { ...tiered, replicas: 3 })
    await samsa('produce -t events', 'four\n')
    expect(await samsa('consume events -e')).toBe('one\ntwo\nthree\nfour\n')
    expect(await samsa('consume events -e -g billing')).toBe('three\nfour\n')
    expect(await samsa('consume prices -e -K :')).toBe('tea:3\n')
    expect(await samsa('user list')).toContain('alice')
    expect(await samsa('acl list')).toContain('User:alice')
    await samsa('backup now')
    const { status } = await cluster.until(
      (one) => conditionOf(one, 'BackupReady')?.status === 'True',
      'a backup of the new cluster',
    )
    expect(status?.clusterId).not.toBe(clusterId)
    expect(status?.restore?.clusterId).toBe(clusterId)
    expect(status?.restore?.report[0]).toContain('Restored 22 topics, 1 user and 1 ACL')
    expect(await cluster.incarnations()).toEqual(pods)

    await lose()
    const heldBack = (why: string) =>
      cluster.until((one) => conditionOf(one, 'BackupReady')?.message.includes(why) === true, why)
    await cluster.create({ ...spec, restore: undefined })
    await heldBack('this cluster is empty, but the bucket has backups')
    await cluster.change({ restore: { clusterId } })
    await heldBack(`newer descendants, whose records it lacks: ${status?.clusterId}`)
    await cluster.change({ restore: { clusterId: null } })
    await cluster.ready(patiently.timeout)
    await cluster.findBrokers()
    await cluster.inSync('events')
    expect(await samsa('consume events -e')).toBe('one\ntwo\nthree\nfour\n')
    expect((await cluster.status()).restore?.clusterId).toBe(status?.clusterId)
  }, 1_200_000)
})
