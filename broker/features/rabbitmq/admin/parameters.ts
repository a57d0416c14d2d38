// The routes of parameters, of which only operator policies and limits of vhosts exist. Tools list
// the other kinds before they do anything, and fail without those routes.

import { type Call, type Routes, withClusterRight } from './call.ts'
import { ApiError, found } from './errors.ts'
import { policyViews } from './policies.ts'
import { limitViews } from './vhosts.ts'

/** By the route that would create one. */
const unsupported = {
  'parameters/:component/:vhost/:name':
    'shovels, federation and other parameters are not supported',
  'global-parameters/:name': 'global parameters are not supported',
}
const alwaysEmpty = [
  'deprecated-features',
  'deprecated-features/used',
  'federation-links/:vhost?',
  'global-parameters',
  'shovels/:vhost?',
  'stream/connections/:vhost?',
  'stream/consumers/:vhost?',
  'stream/publishers/:vhost?',
]

const ofComponent = (call: Call, name: string) =>
  parameterViews(call).filter(({ component }) => component === name)

export const parameterRoutes: Routes = {
  'GET parameters': withClusterRight('DESCRIBE', parameterViews),
  'GET parameters/:component/:vhost?': withClusterRight('DESCRIBE', ofComponent),
  'GET parameters/:component/:vhost/:name': withClusterRight('DESCRIBE', (call, component, name) =>
    found(
      ofComponent(call, component).find((one) => one.name === name),
      `parameter '${name}'`,
    ),
  ),
  'GET global-parameters/:name': (_, name) => found(undefined, `global parameter '${name}'`),
  ...Object.fromEntries(alwaysEmpty.map((path) => [`GET ${path}`, () => []])),
  ...Object.fromEntries(
    Object.entries(unsupported).map(([path, why]) => [
      `PUT ${path}`,
      () => {
        throw new ApiError(400, why)
      },
    ]),
  ),
}

export function parameterViews(call: Call) {
  return [
    ...policyViews(call, 'operatorPolicy').map(({ vhost, name, ...value }) => {
      return { vhost, component: 'operator_policy', name, value }
    }),
    ...limitViews(call).map((limits) => ({ ...limits, component: 'vhost-limits', name: 'limits' })),
  ]
}
