// A service that starts once the nodes of `samsa dev` are ready, and stops before them.

export interface Beside {
  close(): Promise<void>
}
