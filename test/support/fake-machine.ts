// The files, variables and mounts that a node's configuration may refer to, in memory.

import type { Machine } from '@samsa/broker/config/sources/machine'
import { ConfigError } from '@samsa/broker/config/value'

export function fakeMachine(
  env: Machine['env'],
  files: Readonly<Record<string, string>> = {},
  mounts: readonly string[] = [],
): Machine {
  return {
    env,
    exists: (path) => path in files,
    isMount: (path) => mounts.includes(path),
    read(path) {
      const text = files[path]
      if (text === undefined) throw new ConfigError(`cannot read ${path}`)
      return text
    },
  }
}
