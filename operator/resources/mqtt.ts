// The part of a KafkaCluster for its MQTT listeners.

import { levelsMax } from '@samsa/proto/mqtt/limits'
import { rulesMax } from '@samsa/proto/mqtt/rules'
import { integer, list, object, required, text } from './schema.ts'
import { topicName } from './shared.ts'

const rule = object({
  filter: required(text({ description: 'The names that it is for, as sensors/#.', minLength: 1 })),
  topic: required(topicName),
  levels: list(integer({ minimum: 1, maximum: levelsMax }), {
    description: 'The levels of a name that choose its partition, from 1; all when absent.',
    maxItems: 20,
  }),
})

export const mqtt = object(
  {
    rules: list(rule, {
      description:
        'The first that matches a name gives its topic; others go to the topic mqtt. ' +
        'If one is removed or gets another topic, sessions lose what they have queued under it.',
      maxItems: rulesMax,
    }),
  },
  { description: 'Where the messages of MQTT clients are stored.' },
)
