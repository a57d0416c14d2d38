// `kubectl scale` for a KafkaCluster. Kubernetes cannot scale a field within a list, so it sets
// `scaleTo`, which the operator moves into the pool (reconcile/scale-request.ts). These rules
// refuse at once what the rules of the spec would refuse then.

import { integer, type Rule } from './schema.ts'
import { defaultReplicas } from './shared.ts'

export const scalePaths = { spec: '.spec.scaleTo', status: '.status.brokers' } as const

export const scaleTo = integer({
  description:
    'Set by `kubectl scale`, not in manifests. The operator moves it into `replicas` of the pool ' +
    'of brokers.',
  minimum: 1,
  maximum: 500,
})

const hasOnePool = "self.nodePools.exists_one(pool, 'broker' in pool.roles)"
const ofRequest = (cel: string) => `!has(self.scaleTo) || !${hasOnePool} || ${cel}`
const twoSizes =
  'scaleTo, which kubectl scale sets, cannot go with new replicas of the pool: remove it, or wait ' +
  'until the operator has done so'

export const scaleRules: readonly Rule[] = [
  {
    cel: `!has(self.scaleTo) || ${hasOnePool}`,
    message:
      'kubectl scale needs a cluster with one pool of brokers: change replicas of a pool in ' +
      'spec.nodePools instead',
  },
  { cel: '!has(self.scaleTo) || oldSelf.hasValue()', optionalOldSelf: true, message: twoSizes },
  {
    cel: ofRequest(
      "self.nodePools.all(pool, !('broker' in pool.roles) || oldSelf.nodePools.exists(old, old.name == pool.name && old.replicas == pool.replicas))",
    ),
    message: twoSizes,
  },
  {
    // After a `filter` the API server would not know the size of `roles`, and refuse the cost.
    cel: ofRequest(
      "self.nodePools.map(pool, !('controller' in pool.roles) ? 0 : 'broker' in pool.roles ? self.scaleTo : pool.replicas).sum() in [1, 3, 5, 7]",
    ),
    message:
      'these brokers are controllers too, of which there must be 1, 3, 5 or 7: scale to such a ' +
      'number, or add a pool with the role broker alone',
  },
  {
    cel: ofRequest(
      `!has(self.config) || !has(self.config.${defaultReplicas}) || int(self.config.${defaultReplicas}) <= self.scaleTo`,
    ),
    message: 'there cannot be fewer brokers than default.replication.factor: lower it first',
  },
]
