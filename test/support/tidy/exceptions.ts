// Exceptions to the tidy test, each with its reason. An entry that is no longer needed fails the
// test.

export interface Exception {
  readonly rule:
    | 'line length'
    | 'header'
    | 'default export'
    | 'unfinished'
    | 'only or skip'
    | 'environment'
    | 'file name'
    | 'kind of group'
    | 'import of a kind'
  readonly path: string
  readonly reason: string
}

export const exceptions: readonly Exception[] = [
  {
    rule: 'environment',
    path: 'operator/kube/in-cluster.ts',
    reason: 'Kubernetes tells a pod by it where the API server is',
  },
  {
    rule: 'environment',
    path: 'cli/process.ts',
    reason: 'hands it to commands, which read from it the cluster that they talk to',
  },
  {
    rule: 'environment',
    path: 'broker/features/tiering/bucket/open-store.ts',
    reason: "has the AWS_ variables, which are the only way to steer the SDK's credentials",
  },
  {
    rule: 'environment',
    path: 'cli/testing/node-main.ts',
    reason: "sets NODE_COMPILE_CACHE, which is the only way to give the node's threads the cache",
  },
  {
    rule: 'only or skip',
    path: 'test/support/conformance/suite.ts',
    reason: 'skips a suite, loudly, where its tools are missing; in CI it fails instead',
  },
  {
    rule: 'kind of group',
    path: 'broker/coordinator/group/shard-state.ts',
    reason: 'finds classic groups, which the shard makes itself for offsets without members',
  },
  {
    rule: 'import of a kind',
    path: 'broker/coordinator/group/kinds.ts',
    reason: 'is the table of kinds',
  },
  {
    rule: 'import of a kind',
    path: 'broker/coordinator/group/group-coordinator.ts',
    reason: 'has a typed method for each request',
  },
  {
    rule: 'import of a kind',
    path: 'broker/coordinator/group/events.ts',
    reason: 'has a typed event for each request',
  },
  {
    rule: 'import of a kind',
    path: 'broker/coordinator/group/group-shard.ts',
    reason: 'passes each event to its function',
  },
  {
    rule: 'import of a kind',
    path: 'broker/coordinator/group/effect.ts',
    reason: 'has the effect by which share groups ask the share coordinator',
  },
  {
    rule: 'import of a kind',
    path: 'broker/coordinator/group/led-groups.ts',
    reason: 'carries out that effect',
  },
  {
    rule: 'import of a kind',
    path: 'broker/coordinator/group/assignors/assignor.ts',
    reason: 'assigns the partitions of consumer groups',
  },
]
