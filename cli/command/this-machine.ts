// This machine's files and variables, for the readers of configurations.

import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { fileText, propertiesText } from '@samsa/base/text'
import { configFileBytesMax } from '@samsa/broker/config/limits'
import type { Machine } from '@samsa/broker/config/sources/machine'
import { ConfigError } from '@samsa/broker/config/value'

export function thisMachine(env: Machine['env'] = {}): Machine {
  return {
    env,
    exists: existsSync,
    isMount: (path) => existsSync(path) && statSync(path).dev !== statSync(dirname(path)).dev,
    read(path, format) {
      try {
        return (format === 'properties' ? propertiesText : fileText)(readBounded(path))
      } catch (error) {
        throw new ConfigError(`cannot read ${path}: ${(error as Error).message}`, { cause: error })
      }
    },
  }
}

/** In chunks, because a pipe has no size to check beforehand. */
export function readBounded(path: string): Buffer {
  const descriptor = openSync(path, 'r')
  try {
    const chunk = Buffer.alloc(16 * 1024)
    const chunks: Buffer[] = []
    for (let bytes = 0; bytes <= configFileBytesMax;) {
      const count = readSync(descriptor, chunk)
      if (count === 0) return Buffer.concat(chunks)
      chunks.push(Buffer.from(chunk.subarray(0, count)))
      bytes += count
    }
    throw new ConfigError(`it has more than ${configFileBytesMax} bytes; is it the right file?`)
  } finally {
    closeSync(descriptor)
  }
}
