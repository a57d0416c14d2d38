// Converts images to plain data for comparison, since equal maps may differ in order.

import type { MetadataImage } from '@samsa/controller/image'

/** The image as plain data in a canonical order. */
export function plainImage(image: MetadataImage): unknown {
  const entries = (map: ReadonlyMap<string | number, unknown>) =>
    [...map]
      .map(([key, value]): [string, unknown] => [String(key), value])
      .sort(([a], [b]) => (a < b ? -1 : 1))
  return {
    ...image,
    brokers: entries(image.brokers),
    controllers: entries(image.controllers),
    clientQuotas: entries(image.clientQuotas),
    accessControlEntries: entries(image.accessControlEntries),
    scramCredentials: entries(image.scramCredentials),
    delegationTokens: entries(image.delegationTokens),
    passwordHashes: entries(image.passwordHashes),
    definitions: entries(image.definitions),
    queuesByGroup: entries(image.queuesByGroup),
    topicsByName: entries(image.topicsByName),
    topicsById: entries(image.topicsById),
    replicasByBroker: entries(image.replicasByBroker).map(([id, topics]) => [
      id,
      entries(topics as ReadonlyMap<string, number[]>),
    ]),
    configs: entries(image.configs).map(([key, overrides]) => [
      key,
      entries(overrides as ReadonlyMap<string, string>),
    ]),
    features: entries(image.features),
    collidingNames: entries(image.collidingNames).map(([key, colliding]) => [
      key,
      new Set(colliding as string[]),
    ]),
  }
}
