// Intended differences from Kafka's responses to the admin scenario: by step and path, with our
// value.

/** By title of the step, then by path in the response. */
type Differences = Readonly<Record<string, Readonly<Record<string, unknown>>>>

export const knownDifferences: Differences = {
  // We have our own texts for errors.
  'the quorum of another topic': {
    '/topics/0/partitions/0/errorMessage': 'This server does not know the topic or partition.',
  },
  'an unknown operation': {
    '/responses/0/errorCode': 42,
    '/responses/0/errorMessage': 'Unknown operations type 9',
  },
  'of an unknown kind': { '/results/0/errorMessage': 'Unknown resource type 77' },
  // Samsa has no configs for loggers; Kafka lists each broker a second time for them.
  'all kinds': { '/configResources/-1': undefined },
  // Our response contains the topic that it created; Kafka's clients must ask again.
  'a topic that is not there is made': {
    '/topics/0/errorCode': 0,
    '/topics/0/topicId': '<id made-by-asking>',
    '/topics/0/partitions': [
      {
        errorCode: 0,
        partitionIndex: 0,
        leaderId: 1,
        leaderEpoch: 0,
        replicaNodes: [1],
        isrNodes: [1],
        offlineReplicas: [],
      },
    ],
  },
  // A topic that is created again starts above its earlier leader epochs.
  'what is left': { '/topics/1/partitions/0/leaderEpoch': '<epoch>' },
}

export const clusterDifferences: Differences = {
  // Kafka returns any broker; we return the one with the active controller, which is always the
  // same here.
  'the brokers that are alive': { '/controllerId': 1 },
  'all brokers': { '/controllerId': 1 },
  'all brokers but it': { '/controllerId': 1 },
  // Kafka returns the error message "NONE" on success.
  'validate only': { '/results/0/errorMessage': null },
}

/** Kafka's response with our values for the known differences. */
export function expectedOf(title: string, response: unknown): unknown {
  return expectedIn(knownDifferences, title, response)
}

export function expectedIn(differences: Differences, title: string, response: unknown): unknown {
  const ours = structuredClone(response)
  for (const [path, value] of Object.entries(differences[title] ?? {})) put(ours, path, value)
  return ours
}

function put(response: unknown, path: string, value: unknown): void {
  const names = path.split('/').slice(1)
  const last = names.pop() ?? ''
  let at = response as Record<string, unknown>
  for (const name of names) at = at[name] as Record<string, unknown>
  if (Array.isArray(at) && last === '-1') at.pop()
  else at[last] = value
}
