// Decides CreateAcls and DeleteAcls. Duplicate entries are stored once; invalid ones are refused
// with Kafka's messages.

import { aclHostProblem, isSubnet } from '@samsa/proto/acl-hosts'
import { aclFilterProblem, filterOfResource } from '@samsa/proto/mqtt/acl-filters'
import { type Decision, noError, outcomeOf, Refusal } from './decision.ts'
import { requireFinalized } from './features.ts'
import type { AccessControlEntry, MetadataImage } from './image.ts'
import type { NewRecord } from './records/record.ts'
import type {
  AclBinding,
  AclFilter,
  CreateAcls,
  DeleteAcls,
  DeletedAcls,
  Outcome,
} from './requests.ts'
import { Room } from './room.ts'
import { accessControlRecord } from './security.ts'

/** Kafka's limits for one request. */
const changesMax = 10_000
/**
 * Limit of comparisons between entries and filters in one request: about 100 ms of processor time.
 */
const comparedMax = 2_000_000

const types = { topic: 2, group: 3, cluster: 4, transactionalId: 5, token: 6, user: 7 } as const
const literal = 3
const prefixed = 4
const deny = 2
const allow = 3
const any = 1
const match = 2

/** The operations allowed for each resource type; 2 stands for all operations. */
const operationsOf: Readonly<Record<number, readonly number[]>> = {
  [types.topic]: [2, 3, 4, 5, 6, 7, 8, 10, 11],
  [types.group]: [2, 3, 6, 8, 10, 11],
  [types.cluster]: [2, 5, 7, 8, 9, 10, 11, 12],
  [types.transactionalId]: [2, 4, 8, 15],
  [types.token]: [2, 8],
  [types.user]: [2, 13, 14],
}

const byAclKey = (entry: AccessControlEntry) => [aclKey(entry)]

export const isDenial = ({ permissionType }: AclBinding) => permissionType === deny

/** Whether the ACL names one of these topics, without a wildcard or a prefix. */
export function namesTopic(acl: AclBinding, topics: ReadonlySet<string>): boolean {
  const isName = acl.resourceType === types.topic && acl.patternType === literal
  return isName && topics.has(acl.resourceName)
}

/**
 * `isCopy` takes the ACLs of another cluster with any host, as Kafka does: one that matches no
 * client still closes its resource under `allow.everyone.if.no.acl.found`.
 */
export function createAcls(
  image: MetadataImage,
  { bindings }: CreateAcls,
  newUuid: () => string,
  { isCopy = false } = {},
): Decision<Outcome[]> {
  const created = new Set<string>()
  const room = new Room(image)
  const records: NewRecord[] = []
  const response = bindings.map((binding) =>
    outcomeOf(() => {
      if (bindings.length > changesMax) throw tooMany()
      check(binding)
      const problem = isCopy ? null : aclHostProblem(binding.host)
      if (problem !== null) throw new Refusal('INVALID_REQUEST', problem)
      const key = aclKey(binding)
      if (created.has(key) || image.accessControlEntries.valuesBy(byAclKey, key).length > 0) return
      if (isSubnet(binding.host)) requireFinalized(image, 'An ACL with a subnet')
      room.takeForSetting(binding)
      created.add(key)
      records.push(accessControlRecord({ id: newUuid(), ...binding }))
    }),
  )
  return { records, response }
}

export function deleteAcls(image: MetadataImage, { filters }: DeleteAcls): Decision<DeletedAcls[]> {
  const entries = [...image.accessControlEntries.values()]
  // Indexed by name, as tools that synchronize ACLs name thousands of them in one request.
  const byName = Map.groupBy(entries, ({ resourceName }) => resourceName)
  let compared = 0
  const toDelete = new Set<string>()
  const response = filters.map((filter) => {
    const isExact = filter.patternType !== match && filter.resourceName !== null
    const candidates = isExact ? (byName.get(filter.resourceName ?? '') ?? []) : entries
    const outcome = outcomeOf(() => {
      checkFilter(filter)
      compared += candidates.length
      if (compared > comparedMax) throw tooMany()
    })
    if (outcome.error !== 'NONE') return { ...outcome, deleted: [] }
    const deleted = candidates.filter((entry) => matchesFilter(entry, filter))
    for (const { id } of deleted) toDelete.add(id)
    return { ...noError, deleted: deleted.map(bindingOf) }
  })
  if (toDelete.size > changesMax) {
    const { error, message } = outcomeOf(() => {
      throw tooMany()
    })
    return { records: [], response: filters.map(() => ({ error, message, deleted: [] })) }
  }
  return {
    records: [...toDelete].map((id) => ({ type: 'removeAccessControlEntry', id })),
    response,
  }
}

function bindingOf(entry: AccessControlEntry): AclBinding {
  const { id: _, ...binding } = entry
  return binding
}

function tooMany(): Refusal {
  return new Refusal('INVALID_REQUEST', `One request may change ${changesMax} ACLs at most`)
}

/**
 * Whether a filter of DescribeAcls or DeleteAcls matches the entry. In a filter 1 and null match
 * everything.
 */
export function matchesFilter(entry: AclBinding, filter: AclFilter): boolean {
  const { resourceType, operation, permissionType, principal, host } = filter
  return (
    (resourceType === any || entry.resourceType === resourceType) &&
    (operation === any || entry.operation === operation) &&
    (permissionType === any || entry.permissionType === permissionType) &&
    (principal === null || entry.principal === principal) &&
    (host === null || entry.host === host) &&
    matchesPattern(entry, filter)
  )
}

function matchesPattern(entry: AclBinding, { patternType, resourceName }: AclFilter): boolean {
  if (patternType === match) {
    if (resourceName === null) return true
    return entry.patternType === prefixed
      ? resourceName.startsWith(entry.resourceName)
      : entry.resourceName === resourceName || entry.resourceName === '*'
  }
  const isOfType = patternType === any || entry.patternType === patternType
  return isOfType && (resourceName === null || entry.resourceName === resourceName)
}

export function aclKey(entry: AclBinding | AccessControlEntry): string {
  const { resourceType, resourceName, patternType, principal, host } = entry
  const { operation, permissionType } = entry
  return JSON.stringify([
    resourceType,
    resourceName,
    patternType,
    principal,
    host,
    operation,
    permissionType,
  ])
}

function check(binding: AclBinding): void {
  const invalid = (why: string) => new Refusal('INVALID_REQUEST', why)
  const { resourceType, resourceName, patternType, principal, operation, permissionType } = binding
  const allowed = operationsOf[resourceType]
  if (allowed === undefined) throw invalid(`Invalid resourceType ${resourceType}`)
  if (patternType !== literal && patternType !== prefixed) {
    throw invalid(`Invalid patternType ${patternType}`)
  }
  if (!allowed.includes(operation)) {
    throw invalid(`Invalid operation ${operation} for resourceType ${resourceType}`)
  }
  if (permissionType !== allow && permissionType !== deny) {
    throw invalid(`Invalid permissionType ${permissionType}`)
  }
  if (resourceName === '') throw invalid('Resource name should not be empty')
  if (resourceType === types.cluster && resourceName !== 'kafka-cluster') {
    throw invalid(`The only valid name for the CLUSTER resource is kafka-cluster`)
  }
  if (!/^[^:]+:.+$/s.test(principal)) {
    throw invalid(
      `Could not parse principal from \`${principal}\` (no colon is present separating the ` +
        'principal type from the principal name)',
    )
  }
  if (binding.host === '') throw invalid('The host must not be empty; * is every host')
  const filter = resourceType === types.topic ? filterOfResource(resourceName) : null
  const problem = filter === null ? null : aclFilterProblem(filter, patternType === prefixed)
  if (problem !== null) throw invalid(problem)
}

function checkFilter({ resourceType, patternType, operation, permissionType }: AclFilter): void {
  const isKnown =
    (resourceType === any || operationsOf[resourceType] !== undefined) &&
    [any, match, literal, prefixed].includes(patternType) &&
    operation >= any &&
    operation <= 15 &&
    [any, deny, allow].includes(permissionType)
  if (!isKnown) throw new Refusal('INVALID_REQUEST', 'The filter has unknown elements')
}
