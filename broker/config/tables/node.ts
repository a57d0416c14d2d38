// Broker configs: the node's identity and its registration in the cluster.

import { atLeast, listOf } from '../checks.ts'
import {
  type ConfigDefinition,
  flag,
  int,
  list,
  long,
  longMax,
  required,
  string,
} from '../definition.ts'

export const nodeConfigs: readonly ConfigDefinition[] = [
  int('node.id', required, 'high', {
    check: atLeast(0),
    effective: "This node's number, unique in the cluster.",
  }),
  int('broker.id', -1, 'high', {
    effective: 'Older name of node.id. If both are set, they must be equal.',
  }),
  list('process.roles', required, 'high', {
    check: listOf({ of: ['broker', 'controller'] }),
    effective: 'Roles of this process: "broker", "controller" or "broker,controller".',
  }),
  string('broker.rack', null, 'medium', {
    effective:
      'Rack or zone of this node, used to spread replicas and to read from the nearest replica.',
  }),
  flag('controlled.shutdown.enable', true, 'medium', {
    accepted: 'Whether leadership moves away before a planned stop. In Samsa it always does.',
  }),
  int('initial.broker.registration.timeout.ms', 60_000, 'medium', {
    accepted: 'How long a starting broker tries to register before it gives up.',
  }),
  int('broker.heartbeat.interval.ms', 2000, 'medium', {
    effective:
      "Time between a broker's heartbeats; 1000 on a single node without a controller listener.",
  }),
  int('broker.session.timeout.ms', 9000, 'medium', {
    effective:
      'Time without heartbeats until a broker is fenced; 5000 on a single node without a ' +
      'controller listener.',
  }),
  long('server.max.startup.time.ms', longMax, 'medium', {
    check: atLeast(0),
    internal: true,
    accepted: 'Longest time that a start may take.',
  }),
  int('background.threads', 10, 'high', {
    check: atLeast(1),
    dynamic: 'cluster-wide',
    accepted: 'Threads for background work. A Samsa node has a single event loop.',
  }),
  int('request.timeout.ms', 30_000, 'high', {
    accepted: 'How long the broker waits for the response to its own request.',
  }),
  list('config.providers', [], 'low', {
    check: listOf({ empty: 'allowed' }),
    dynamic: 'cluster-wide',
    effective:
      'Providers that replace ${...} with values from files and variables. Read only at startup.',
  }),
  flag('unstable.api.versions.enable', false, 'high', {
    internal: true,
    accepted: 'Offer API versions still in development.',
  }),
  flag('unstable.feature.versions.enable', false, 'high', {
    internal: true,
    accepted: 'Offer feature versions still in development.',
  }),
]
