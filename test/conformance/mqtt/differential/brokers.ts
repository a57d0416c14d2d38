// Starts Mosquitto, and a Samsa that has imported its users and rights.

import { startMosquitto } from '../../../support/mqtt/mosquitto.ts'
import {
  accessConfigs,
  asBroker,
  samsaAt,
  startMqttCluster,
} from '../../../support/mqtt/start-broker.ts'
import { rights, users } from './names.ts'
import { Witnesses } from './witnesses.ts'

/** `onClose` is told how to stop each part as soon as it runs. */
export async function startBrokers(onClose: (close: () => unknown) => void) {
  const mosquitto = await startMosquitto({ users, rights, lines: ['max_inflight_messages 1000'] })
  onClose(() => mosquitto.close())
  const cluster = await startMqttCluster({
    configs: {
      ...accessConfigs,
      'allow.everyone.if.no.acl.found': 'true',
      // A node that is fenced on a busy machine repeats requests, which clients can see.
      'broker.session.timeout.ms': '60000',
    },
  })
  onClose(() => cluster.close())
  await samsaAt(cluster, `import --mosquitto ${mosquitto.config} --unrestricted-users --execute`)
  const { ports } = asBroker(cluster)
  const witnesses = new Witnesses()
  onClose(() => witnesses.close())
  await witnesses.connect(ports)
  return { samsa: { ports, witnesses }, mosquitto: { ports: mosquitto.ports, witnesses: null } }
}
