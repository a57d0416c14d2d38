// The routes of policies and operator policies.

import { operatorKeys } from '../topology/arguments.ts'
import type { Policy } from '../topology/model.ts'
import { operatorPrefix, type PolicyRole, roleOf } from '../topology/policies.ts'
import { type Call, putResponse, type Routes, vhostsOf, withClusterRight } from './call.ts'
import { ApiError, found } from './errors.ts'
import { policyJson, policyOf } from './json.ts'

export const policyRoutes: Routes = {
  ...routesOf('policies', 'policy'),
  ...routesOf('operator-policies', 'operatorPolicy'),
}

function routesOf(path: string, role: PolicyRole): Routes {
  const find = (call: Call, name: string) =>
    policyViews(call, role).find((one) => one.name === name)
  const existing = (call: Call, name: string) => found(find(call, name), `policy '${name}'`)
  return {
    [`GET ${path}/:vhost?`]: withClusterRight('DESCRIBE', (call) => policyViews(call, role)),
    [`GET ${path}/:vhost/:name`]: withClusterRight('DESCRIBE', existing),
    [`PUT ${path}/:vhost/:name`]: async (call, name) => {
      const hasExisted = find(call, name) !== undefined
      const desired = policyOf(storedName(name, role), call.body())
      const foreign = [...desired.definition.keys()].filter((key) => !operatorKeys.includes(key))
      if (role === 'operatorPolicy' && foreign.length > 0) {
        throw new ApiError(400, `not for an operator policy: ${foreign.join(', ')}`)
      }
      await call.messaging.topology.putPolicy(call.actor, desired)
      return putResponse(hasExisted)
    },
    [`DELETE ${path}/:vhost/:name`]: withClusterRight('ALTER', async (call, name) => {
      existing(call, name)
      await call.messaging.topology.deletePolicy(call.actor, storedName(name, role))
    }),
  }
}

export function storedName(name: string, role: PolicyRole): string {
  if (roleOf(name) === 'policy') return role === 'policy' ? name : operatorPrefix + name
  throw new ApiError(400, `the name of a policy must not begin with ${operatorPrefix}`)
}

export function shownName({ name }: Policy): string {
  return roleOf(name) === 'policy' ? name : name.slice(operatorPrefix.length)
}

export function policyViews(call: Call, role: PolicyRole) {
  return vhostsOf(call)
    .flatMap((vhost) => call.messaging.catalog.policies(vhost))
    .filter(({ name }) => roleOf(name) === role)
    .map((policy) => ({ ...policyJson(policy), name: shownName(policy) }))
}
