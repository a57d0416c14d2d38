// Routes for users, ACLs and quotas, and for checking whether a user may perform an operation.

import { listOf, objectOf, oneOf, orNull, type Shape, text } from '@samsa/base/json-shape'
import { listAccessKeys, setAccessKey } from '@samsa/kafka-client/access/access-keys'
import { aclProblem } from '@samsa/kafka-client/access/acl-problems'
import {
  type Acl,
  type AclOperation,
  type AclResourceType,
  aclOperations,
  aclResourceTypes,
  addAcls,
  listAcls,
  removeAcls,
} from '@samsa/kafka-client/access/acls'
import { refuseUnseen } from '@samsa/kafka-client/access/new-names'
import { alterQuota, describeQuotas, quotaEntityTypes } from '@samsa/kafka-client/access/quotas'
import { saltedCredential } from '@samsa/kafka-client/access/scram'
import {
  alterScram,
  describeScram,
  listScram,
  type ScramName,
  scramNumbers,
} from '@samsa/kafka-client/access/users'
import { KafkaError } from '@samsa/kafka-client/errors'
import { responseOf, rightsOn, withBrokersDecision } from '../access/rights.ts'
import { HttpError } from '../http/errors.ts'
import { fieldsOf } from '../http/fields.ts'
import { type Call, change, get, type Route } from '../http/routes.ts'
import type { Access, RightsResponse, TopicAccess } from '../model.ts'
import { ownOperations } from './own-rights.ts'

const aclFields = [
  'principal',
  'host',
  'permission',
  'operation',
  'resourceType',
  'resourceName',
  'patternType',
].map((name) => `acls.${name}`)
const quotaFields = ['entity.type', 'entity.name', 'values.name', 'values.value']

export const accessRoutes: readonly Route[] = [
  get('/api/access', view),
  get('/api/rights', rights),
  get('/api/topics/:topic/access', topicAccess),
  change('/api/users', { action: 'set-password', fields: ['name', 'mechanism'] }, setPassword),
  change('/api/users/remove', { action: 'remove-user', fields: ['name'] }, removeUser),
  change('/api/acls', { action: 'add-acls', fields: aclFields }, async (call) => {
    const acls = aclsIn(call)
    const [problem] = acls.flatMap((acl) => aclProblem(acl) ?? [])
    if (problem !== undefined) throw new HttpError(400, problem)
    await addAcls(call.cluster, acls)
  }),
  change('/api/acls/remove', { action: 'remove-acls', fields: aclFields }, async (call) => {
    await removeAcls(call.cluster, aclsIn(call))
  }),
  change('/api/quotas', { action: 'set-quotas', fields: quotaFields }, setQuotas),
]

async function view({ cluster }: Call): Promise<Access> {
  const reasons: string[] = []
  const part = async <T>(pending: Promise<T>): Promise<T | null> => {
    try {
      return await pending
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      reasons.push(
        isUnchecked(error)
          ? 'Authorization is disabled: to use ACLs, set authorizer.class.name on the brokers.'
          : error.message,
      )
      return null
    }
  }
  const users = await part(listScram(cluster))
  const accessKeys = users && (await part(listAccessKeys(cluster)))
  return {
    users:
      users?.map(({ name, credentials }) => {
        const mechanisms = credentials.map(({ mechanism }) => mechanism)
        return {
          name,
          mechanisms: accessKeys?.has(name) ? [...mechanisms, 'access key'] : mechanisms,
        }
      }) ?? null,
    acls: await part(listAcls(cluster, {})),
    quotas: await part(describeQuotas(cluster, [], { strict: false })),
    reasons,
  }
}

const operations = Object.keys(aclOperations) as AclOperation[]
const resourceTypes = Object.keys(aclResourceTypes) as AclResourceType[]

const everybody = 'Authorization is disabled: all users have full access.'

async function rights({ cluster, query, user }: Call): Promise<RightsResponse> {
  const { operation, type, name, ...fields } = fieldsOf(Object.fromEntries(query), {
    user: text,
    operation: oneOf(operations),
    type: oneOf(resourceTypes),
    name: text,
  })
  const principal = principalOf(fields.user)
  const question = { principal, operation, resourceType: type, resourceName: name }
  if (question.resourceType === 'topic' && question.resourceName.startsWith('/mqtt/')) {
    throw new HttpError(400, 'this check does not know the filters of MQTT: see the list of ACLs')
  }
  try {
    const response = responseOf(await listAcls(cluster, {}), question)
    const isOwn = user !== null && question.principal === `User:${user}`
    const own = isOwn && !response.isAllowed ? await ownOperations(cluster, question) : null
    return own === null ? response : withBrokersDecision(response, own.includes(question.operation))
  } catch (error) {
    if (!isUnchecked(error)) throw error
    return { isAllowed: true, verdict: 'Yes.', reason: everybody, because: null }
  }
}

async function topicAccess({ cluster, names }: Call): Promise<TopicAccess> {
  try {
    return { rights: rightsOn(await listAcls(cluster, {}), names.topic ?? ''), reason: null }
  } catch (error) {
    if (!isUnchecked(error)) throw error
    return { rights: [], reason: everybody }
  }
}

/** Whether the error means that the brokers have no authorizer.class.name. */
function isUnchecked(error: unknown): boolean {
  return error instanceof KafkaError && error.kafkaError === 'SECURITY_DISABLED'
}

function principalOf(user: string): string {
  return user.includes(':') ? user : `User:${user}`
}

/** Twice Kafka's default of 4,096, which is also its minimum; hashing takes 10 ms. */
const iterations = 8_192

async function setPassword({ cluster, fields }: Call): Promise<void> {
  const { name, password, mechanism } = fieldsOf(fields, {
    name: text,
    password: text,
    mechanism: oneOf(Object.keys(scramNumbers) as ScramName[]),
  })
  if (name === '' || password === '') throw new HttpError(400, 'username and password are required')
  const known = await describeScram(cluster, name)
  if (known.length === 0) refuseUnseen('user', name)
  if (fields.isNew === true && known.length > 0) {
    throw new HttpError(409, `user ${name} already exists: use Change password instead`)
  }
  // A SCRAM password in its place would lock RocketMQ's clients out.
  if (known.length > 0 && (await listAccessKeys(cluster)).has(name)) {
    return await setAccessKey(cluster, { user: name, secretKey: password })
  }
  // Update all of the user's mechanisms, or the old password would still work with the other one.
  const all = [...new Set([mechanism, ...known])]
  const set = await Promise.all(all.map((one) => saltedCredential(one, password, iterations)))
  await alterScram(cluster, name, { set, remove: [] })
}

async function removeUser({ cluster, fields }: Call): Promise<void> {
  const { name } = fieldsOf(fields, { name: text })
  const found = (await listScram(cluster)).find((user) => user.name === name)
  const remove = found?.credentials.map(({ mechanism }) => mechanism) ?? []
  await alterScram(cluster, name, { set: [], remove })
}

const aclShape = objectOf({
  principal: text,
  host: text,
  permission: oneOf(['allow', 'deny']),
  operation: oneOf(operations),
  resourceType: oneOf(resourceTypes),
  resourceName: text,
  patternType: oneOf(['literal', 'prefixed']),
})

function aclsIn({ fields }: Call): Acl[] {
  const { acls } = fieldsOf(fields, { acls: listOf(aclShape, 0, 100) })
  return acls.map((acl) => ({ ...acl, principal: principalOf(acl.principal) }))
}

const quota: Shape<number> = { type: 'number', exclusiveMinimum: 0, title: 'a number above 0' }

async function setQuotas({ cluster, fields }: Call): Promise<void> {
  const request = fieldsOf(fields, {
    entity: listOf(objectOf({ type: oneOf(quotaEntityTypes) }, { name: orNull(text) }), 0, 3),
    values: listOf(objectOf({ name: text, value: orNull(quota) }), 0, 10),
  })
  const entity = request.entity.map(({ type, name = null }) => ({ type, name }))
  const changes = request.values.map(({ name, value }) => [name, value] as const)
  // A quota for such a name can still be removed.
  if (changes.some(([, value]) => value !== null)) {
    for (const { type, name } of entity) refuseUnseen(type, name ?? '')
  }
  await alterQuota(cluster, entity, Object.fromEntries(changes))
}
