// The principals of the rights matrix: users with no rights, all rights, a single right, all but
// one, and the rights of a reader and of a writer. A single right is allowed or denied on resources
// whose names begin with `mine`, so a request that also names others is partly refused.

import {
  clusterResource,
  type Operation,
  operations,
  patternTypes,
  permissionTypes,
  type ResourceType,
  resourceTypes,
  wildcard,
} from '@samsa/broker/access/authorization/acl'

export const password = 'x'

/** The operations on each resource type. */
const rights: Readonly<Record<ResourceType, readonly Operation[]>> = {
  TOPIC: [
    'READ',
    'WRITE',
    'CREATE',
    'DELETE',
    'ALTER',
    'DESCRIBE',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
  ],
  GROUP: ['READ', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: [
    'CREATE',
    'ALTER',
    'DESCRIBE',
    'CLUSTER_ACTION',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
    'IDEMPOTENT_WRITE',
  ],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE', 'TWO_PHASE_COMMIT'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
}
const types = Object.keys(rights) as ResourceType[]

/** For example `TOPIC READ`. */
type Right = `${ResourceType} ${Operation}`

/** The minimal rights of typical clients. */
const roles: Readonly<Record<string, readonly Right[]>> = {
  reader: ['TOPIC READ', 'GROUP READ'],
  writer: ['TOPIC WRITE', 'TRANSACTIONAL_ID WRITE'],
  copier: ['TOPIC READ', 'GROUP READ', 'TOPIC WRITE', 'TRANSACTIONAL_ID WRITE'],
}

interface StatusReport {
  readonly right: Right
  readonly permission: 'ALLOW' | 'DENY'
}

export interface Principal {
  readonly name: string
  /** Whether everything else is allowed. */
  readonly hasAll: boolean
  readonly said: readonly StatusReport[]
}

const each = types.flatMap((type) =>
  rights[type].map((operation) => `${type} ${operation}` as const),
)

export const principals: readonly Principal[] = [
  { name: 'none', hasAll: false, said: [] },
  { name: 'all', hasAll: true, said: [] },
  ...Object.entries(roles).map(([name, all]) => ({
    name,
    hasAll: false,
    said: all.map((right) => ({ right, permission: 'ALLOW' }) as const),
  })),
  ...each.map((right) => ({
    name: `only ${right}`,
    hasAll: false,
    said: [{ right, permission: 'ALLOW' } as const],
  })),
  ...each.map((right) => ({
    name: `all but ${right}`,
    hasAll: true,
    said: [{ right, permission: 'DENY' } as const],
  })),
]

/** The principal's log-in name, without spaces. */
export function userOf({ name }: Principal): string {
  return name.replaceAll(' ', '-')
}

/** The principal's ACL entries, for CreateAcls. */
export function aclsOf(principal: Principal, tokenId: string) {
  const common = { principal: `User:${userOf(principal)}`, host: wildcard }
  const everything = types.map((type) => ({
    ...common,
    resourceType: resourceTypes[type],
    resourceName: type === 'CLUSTER' ? clusterResource : wildcard,
    resourcePatternType: patternTypes.LITERAL,
    operation: operations.ALL,
    permissionType: permissionTypes.ALLOW,
  }))
  const said = principal.said.map(({ right, permission }) => {
    const [type, operation] = right.split(' ') as [ResourceType, Operation]
    return {
      ...common,
      resourceType: resourceTypes[type],
      ...mine(type, tokenId),
      operation: operations[operation],
      permissionType: permissionTypes[permission],
    }
  })
  return principal.hasAll ? [...everything, ...said] : said
}

function mine(type: ResourceType, tokenId: string) {
  const literal = patternTypes.LITERAL
  if (type === 'CLUSTER') return { resourceName: clusterResource, resourcePatternType: literal }
  if (type === 'DELEGATION_TOKEN') return { resourceName: tokenId, resourcePatternType: literal }
  const resourceName = type === 'USER' ? 'User:mine' : 'mine'
  return { resourceName, resourcePatternType: patternTypes.PREFIXED }
}
