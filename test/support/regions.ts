// The settings of a cluster that serves every protocol, and that ACLs do not hinder: for tests of
// what follows into a second region.

const names = ['AMQP', 'MANAGEMENT', 'MQTT', 'REGISTRY']

export const regionListeners = names.map((name) => `${name}://127.0.0.1:0`)

export const regionSettings = [
  `samsa.listener.protocol.map=${names.map((name) => `${name}:${name.toLowerCase()}`).join()}`,
  'samsa.guest.enable=true',
  'samsa.mqtt.anonymous.listeners=MQTT',
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:ANONYMOUS;User:guest',
  'transaction.state.log.num.partitions=1',
  'share.coordinator.state.topic.num.partitions=1',
  'group.initial.rebalance.delay.ms=0',
]
