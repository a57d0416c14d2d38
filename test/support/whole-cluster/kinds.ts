// Everything that a cluster stores, with the section of the dump that shows it. A record of the
// metadata, an internal topic or a kind of config that is missing here fails a test.

/** Null for what belongs to each cluster itself. */
export const sectionsByKind: Readonly<Record<string, string | null>> = {
  topic: 'topics',
  partition: 'records',
  removeTopic: 'topics',
  config: 'configs.TOPIC',
  'config:topic': 'configs.TOPIC',
  'config:group': 'configs.GROUP',
  'config:broker': 'configs.BROKER',
  'config:client-metrics': 'configs.CLIENT_METRICS',
  'config:broker-logger': null,
  clientQuota: 'quotas',
  accessControlEntry: 'acls',
  removeAccessControlEntry: 'acls',
  userScramCredential: 'users',
  removeUserScramCredential: 'users',
  passwordHash: 'logIns',
  delegationToken: 'tokens',
  removeDelegationToken: 'tokens',
  vhost: 'vhosts',
  exchange: 'exchanges',
  queue: 'messages',
  binding: 'bindings',
  policy: 'policies',
  userSetting: 'userSettings',
  __consumer_offsets: 'offsets',
  __share_group_state: 'shareOffsets',
  __transaction_state: 'transactions',
  __delayed_messages: 'held',
  __mqtt_retained: 'retained',
  __mqtt_sessions: 'sessions',
  _schemas: 'schemas',
  ...Object.fromEntries(
    `registerBroker unregisterBroker brokerRegistrationChange registerController partitionChange
    featureLevel producerIds noOp cluster nextBrokerEpoch mirror mirrorTopic remoteLog deletedTopic
    backup table catalogSecret __samsa_audit __message_trace __rocketmq_checks`
      .split(/\s+/)
      .map((kind) => [kind, null]),
  ),
}
