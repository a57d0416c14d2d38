// The Iceberg table of a KafkaTopic: a short form of some of its configs.

import { flag, type Infer, object, oneOf, required, text } from './schema.ts'

export const topicTable = object(
  {
    enabled: required(flag({ description: 'Whether new records are added to the table.' })),
    valueFormat: oneOf(['auto', 'schema', 'bytes'], {
      description: 'How values become columns, as table.value.format; auto when absent.',
    }),
    commitInterval: text({
      description: 'How often records are added, as 30s or 5m; 1m when absent.',
      pattern: '^[0-9]+(ms|s|m|h|d)$',
      maxLength: 20,
    }),
  },
  {
    description:
      "An Iceberg table of the topic's records, in the cluster's bucket. It outlasts the topic.",
  },
)

/** The topic config that each field stands for. */
export const tableConfigNames = {
  enabled: 'table.enable',
  valueFormat: 'table.value.format',
  commitInterval: 'table.commit.interval.ms',
} as const satisfies Record<keyof Infer<typeof topicTable>, string>
