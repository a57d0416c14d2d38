// The commands under "MQTT" in the help.

import type { CommandGroup } from '../command.ts'

export const mqtt: CommandGroup = {
  title: 'MQTT',
  commands: [
    {
      name: 'mqtt publish',
      summary: 'Publish a message to MQTT subscribers.',
      load: async () => (await import('../../commands/mqtt-publish.ts')).mqttPublish,
    },
    {
      name: 'mqtt clients',
      summary: 'List connected clients and stored sessions.',
      load: async () => (await import('../../commands/mqtt-sessions.ts')).mqttClients,
    },
    {
      name: 'mqtt subscriptions',
      summary: 'List the filters that clients have subscribed to.',
      load: async () => (await import('../../commands/mqtt-sessions.ts')).mqttSubscriptions,
    },
    {
      name: 'mqtt end-session',
      summary: 'Disconnect clients and discard their sessions.',
      load: async () => (await import('../../commands/mqtt-end-session.ts')).mqttEndSession,
    },
    {
      name: 'mqtt retained',
      summary: 'List retained messages.',
      load: async () => (await import('../../commands/mqtt-retained.ts')).mqttRetained,
    },
    {
      name: 'mqtt delete-retained',
      summary: 'Delete the retained messages that match a filter.',
      load: async () => (await import('../../commands/mqtt-retained.ts')).mqttDeleteRetained,
    },
    {
      name: 'mqtt rules',
      summary: 'Show which Kafka topics store which MQTT topics.',
      load: async () => (await import('../../commands/mqtt-rules.ts')).mqttRules,
    },
    {
      name: 'mqtt add-rule',
      summary: 'Store the MQTT topics that match a filter in a Kafka topic.',
      load: async () => (await import('../../commands/mqtt-rules.ts')).mqttAddRule,
    },
    {
      name: 'mqtt remove-rule',
      summary: 'Remove the rule for a filter.',
      load: async () => (await import('../../commands/mqtt-rules.ts')).mqttRemoveRule,
    },
    {
      name: 'mqtt exchanges',
      summary: 'Show which MQTT topics are connected to which exchanges.',
      load: async () => (await import('../../commands/mqtt-exchanges.ts')).mqttExchanges,
    },
    {
      name: 'mqtt add-exchange',
      summary: 'Connect the MQTT topics that match a filter to an exchange.',
      load: async () => (await import('../../commands/mqtt-exchanges.ts')).mqttAddExchange,
    },
    {
      name: 'mqtt remove-exchange',
      summary: 'Disconnect a filter from its exchange.',
      load: async () => (await import('../../commands/mqtt-exchanges.ts')).mqttRemoveExchange,
    },
  ],
}
