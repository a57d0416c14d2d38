// The scale of a KafkaCluster. Kubernetes cannot scale a field within a list, so it sets `scaleTo`,
// which the operator moves into the pool (reconcile/scale-request.ts). These rules refuse at once
// what the rules of the spec would refuse then.
// An autoscaler must read `scaleTo` and a selector. Only a cluster that asks for it keeps them:
// with a selector in every status, the previous release would manage no cluster (README.md).

import { flag, integer, type Rule, text } from './schema.ts'
import { defaultReplicas } from './shared.ts'

export const scalePaths = {
  spec: '.spec.scaleTo',
  status: '.status.brokers',
  selector: '.status.selector',
} as const

export const scaleTo = integer({
  description:
    'Set by `kubectl scale` and autoscalers, not in manifests. Unless the cluster is `autoscaled`, ' +
    'the operator moves it into `replicas` of the pool of brokers.',
  minimum: 1,
  maximum: 500,
})

export const autoscaled = flag({
  description:
    'A HorizontalPodAutoscaler or KEDA sets the number of brokers. `replicas` of their pool is ' +
    'then the least number.',
})

export const selector = text({ description: 'Selects the pods of brokers, for an autoscaler.' })

const isAutoscaled = (spec: string) => `${spec}.?autoscaled.orValue(false)`
const hasOnePool = "self.nodePools.exists_one(pool, 'broker' in pool.roles)"
/** What an autoscaler has left is no request, so that the revert of `autoscaled` is admitted. */
const noRequest = `!has(self.scaleTo) || ${isAutoscaled('self')} || ${isAutoscaled('oldSelf')}`
const ofRequest = (cel: string) => `${noRequest} || !${hasOnePool} || ${cel}`
const twoSizes =
  'scaleTo, which kubectl scale sets, cannot go with new replicas of the pool: remove it, or wait ' +
  'until the operator has done so'

export const scaleRules: readonly Rule[] = [
  {
    cel: `!${isAutoscaled('self')} || ${hasOnePool} && self.nodePools.all(pool, size(pool.roles) == 1)`,
    message:
      'autoscaled needs one pool of brokers that are not controllers, because controllers must ' +
      'be 1, 3, 5 or 7: give each role a pool of its own',
  },
  {
    cel: `${noRequest} || ${hasOnePool}`,
    message:
      'kubectl scale needs a cluster with one pool of brokers: change replicas of a pool in ' +
      'spec.nodePools instead',
  },
  {
    cel: `!has(self.scaleTo) || ${isAutoscaled('self')} || oldSelf.hasValue()`,
    optionalOldSelf: true,
    message: twoSizes,
  },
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
