// MQTT 3.1.1 and 5, with sessions and retained messages in internal topics.

import type { Feature } from '../feature.ts'
import { mqttOperation } from './admin/operation.ts'
import { mqttConfig } from './config.ts'
import type { MqttService } from './service.ts'
import { mqttReplicaTargets, mqttTopics } from './topics.ts'

export const mqtt: Feature<MqttService> = {
  config: mqttConfig,
  topics: mqttTopics,
  replicaTargets: mqttReplicaTargets,
  calls: async () => (await import('./calls.ts')).calls,
  listeners: [{ protocol: 'mqtt', server: (service) => service.server() }],
  adminOperations: [mqttOperation],
  loadService: async () => (await import('./service.ts')).MqttService,
}
