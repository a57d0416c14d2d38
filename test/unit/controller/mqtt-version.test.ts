// The second level of samsa.mqtt.version, which nodes of 0.3.0 do not support.

import { incrementalAlterConfigs } from '@samsa/controller/configs'
import { withFeatures } from '@samsa/controller/feature-updates'
import { featureRecord, supportedFeatures } from '@samsa/controller/features'
import { setPasswordHash } from '@samsa/controller/scram-credentials'
import { expect, it } from 'vitest'
import { brokerRecordOf } from '../../support/controller/controllers.ts'
import { TopologyCluster } from '../../support/messaging/topology-cluster.ts'

const name = 'samsa.mqtt.version'
const earlierBroker = brokerRecordOf({ id: 2, features: [{ name, minVersion: 0, maxVersion: 1 }] })

it('is raised by a config that needs it, which is refused beside an earlier broker', () => {
  const cluster = new TopologyCluster()
  const changes = [{ name: 'samsa.mqtt.session.expiry.ms', operation: 'set', value: '1' } as const]
  const resources = [{ type: 'broker', name: '', changes } as const]
  const set = () =>
    incrementalAlterConfigs(cluster.image, { resources, validateOnly: false }, cluster.context)
  cluster.apply([featureRecord(name, 1)])
  expect(withFeatures(cluster.image, set().records)[0]).toEqual(featureRecord(name, 2))
  cluster.apply([earlierBroker])
  expect(set().response[0]?.message).toContain('Upgrade all nodes')
})

it("is raised by a password of Mosquitto's, which is refused beside an earlier broker", () => {
  const cluster = new TopologyCluster()
  const set = (algorithm: string) => {
    const hash = { algorithm, salt: Buffer.alloc(12), digest: Buffer.alloc(64) }
    return setPasswordHash(cluster.image, { name: 'ann', hash }, cluster.context)
  }
  expect(set('pbkdf2-sha512:101').records).toContainEqual(featureRecord(name, 2))
  expect(set('pbkdf2-sha512:99999').response.error).toBe('UNACCEPTABLE_CREDENTIAL')
  const features = supportedFeatures.map((one) =>
    one.name === name ? { ...one, maxVersion: 1 } : one,
  )
  cluster.apply([brokerRecordOf({ id: 2, features })])
  expect(set('pbkdf2-sha512:101').response.message).toContain(name)
})
