// People copy the examples, so none may open a cluster to the outside.

import { globSync, readFileSync } from 'node:fs'
import { loadAll } from 'js-yaml'
import { expect, it } from 'vitest'
import type { KafkaCluster } from '../../../../operator/resources/kafka-cluster.ts'
import { outsideTypes } from '../../../../operator/resources/listeners.ts'

const files = globSync(new URL('../../../../examples/**/*.yaml', import.meta.url).pathname)

it('every example that is reachable from outside has TLS, a log-in and ACLs', () => {
  const objects = files.flatMap((path) => loadAll(readFileSync(path, 'utf8'))) as KafkaCluster[]
  const outside = objects
    .filter((one) => one?.kind === 'KafkaCluster')
    .flatMap(({ metadata, spec }) =>
      spec.listeners
        .filter(({ type }) => outsideTypes.includes(type))
        .map(({ name, tls, authentication }) => ({
          name: `${metadata.name} ${name}`,
          isSafe:
            tls && (authentication?.type ?? 'none') !== 'none' && spec.authorization !== undefined,
        })),
    )
  expect(outside.length).toBeGreaterThan(0)
  expect(outside.filter(({ isSafe }) => !isSafe)).toEqual([])
})
