// The container image of nodes, with its pull policy, pull secrets and user. Pure.

import { previousRelease } from '@samsa/controller/features'
import type { KafkaCluster } from '../resources/kafka-cluster.ts'

export interface NodeImage {
  readonly name: string
  readonly pullPolicy: 'Always' | 'IfNotPresent' | 'Never'
  /** Names of Secrets in the namespace of each cluster. */
  readonly pullSecrets: readonly string[]
  /** The platform chooses the user and group ids that it runs with. */
  readonly hasAssignedUser?: boolean
}

/** The spec's image, or else the operator's; with the tag of the spec's version, if it has one. */
export function imageOf({ spec }: KafkaCluster, { name }: NodeImage): string {
  if (spec.version === undefined) return spec.image ?? name
  return `${name.replace(/@.*$/, '').replace(/:[^:/]*$/, '')}:${spec.version}`
}

/**
 * The pod's imagePullSecrets. Left out if the operator has none: Kubernetes adds those of the
 * ServiceAccount only to pods without the field, and a new field would replace all existing pods.
 */
export function pullSecretsOf({ pullSecrets }: NodeImage, ofAccount: readonly string[] = []) {
  if (pullSecrets.length === 0) return {}
  const names = new Set([...pullSecrets, ...ofAccount])
  return { imagePullSecrets: [...names].map((name) => ({ name })) }
}

export function tagOf(image: string): string | undefined {
  return image
    .replace(/(:[^:/]+)@.*$/, '$1')
    .split(':')
    .at(-1)
}

/** NaN unless the tag names a release before 1.0. */
const minorOf = (tag = '') => Number(/^v?0\.([1-9]\d*)\.\d/.exec(tag)?.[1])

const isTooOld = (tag?: string) => minorOf(tag) < minorOf(previousRelease)

/** Why the operator must leave the cluster alone, whose pods have these images; null if not. */
export function whyTooOld(
  cluster: KafkaCluster,
  image: NodeImage,
  running: readonly string[],
): string | null {
  const { version } = cluster.spec
  if (isTooOld(version)) {
    return `spec.version is ${version}: this operator runs ${previousRelease} or later`
  }
  const desired = tagOf(imageOf(cluster, image))
  // Then the tags are the user's own, and name no release.
  if (isTooOld(desired)) return null
  const old = running.map(tagOf).find(isTooOld)
  if (old === undefined || minorOf(desired) === minorOf(previousRelease)) return null
  return (
    `nodes run ${old}, and a rolling upgrade begins at ${previousRelease}: set spec.version to ` +
    `${previousRelease} first, or stop all nodes once by spec.hibernated`
  )
}
