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
    path: 'cli/from-source.js',
    reason: 'tells its threads and the nodes that it starts where Node keeps compiled code',
  },
  {
    rule: 'environment',
    path: 'cli/process.ts',
    reason: 'hands it to commands, which read from it the cluster that they talk to',
  },
  {
    rule: 'only or skip',
    path: 'test/support/conformance/suite.ts',
    reason: 'skips a suite, loudly, where its tools are missing; in CI it fails instead',
  },
]
