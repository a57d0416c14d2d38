// The smallest whole feature, as a model and as a test of the interface: each line that a client
// sends to a listener of the protocol `notes` becomes a record of an internal topic.

import { text } from '@samsa/base/json-shape'
import type { Feature } from '@samsa/broker/features/feature'
import type { NamedOperation } from '@samsa/broker/protocols/kafka/admin/operation'
import { config, topic } from './config.ts'
import type { NotesService } from './service.ts'

const add: NamedOperation<NotesService, string, { offset: number }> = {
  name: 'notes.add',
  takes: text,
  right: () => 'ALTER',
  changes: () => [{ resource: `TOPIC:${topic}`, change: 'note added' }],
  run: async (service, note) => ({ offset: await service.add(note) }),
}

export const notes: Feature<NotesService> = {
  config,
  listeners: [
    {
      protocol: 'notes',
      server: async (service) => ({
        accept: (socket) => service.accept(socket),
        drain: () => service.disconnectAll(),
      }),
    },
  ],
  topics: [
    {
      name: topic,
      contents: 'notes',
      readRight: 'ordinary',
      writer: 'leader',
      isRepairable: false,
      hasFixedPartitions: true,
      backup: 'always',
      isMirrored: false,
      settings: () => ({
        partitions: 1,
        replicationFactor: 3,
        configs: { 'retention.ms': 12_345 },
      }),
    },
  ],
  adminOperations: [add],
  loadService: async () => (await import('./service.ts')).NotesService,
}
