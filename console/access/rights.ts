// Decides whether a user may perform an operation, and by which ACL, like Kafka's authorizer: a
// denial takes precedence, and some rights imply others. Pure.

import type { Acl, AclOperation, AclResourceType } from '@samsa/kafka-client/access/acls'
import { aclHostProblem, includesHost } from '@samsa/proto/acl-hosts'
import type { RightsResponse, TopicRights } from '../model.ts'

export interface Question {
  /** 'User:billing'. */
  readonly principal: string
  readonly operation: AclOperation
  readonly resourceType: AclResourceType
  readonly resourceName: string
}

/** Each of these implies the right to describe the resource or its configs. */
const implied: Readonly<Partial<Record<AclOperation, readonly AclOperation[]>>> = {
  Describe: ['Describe', 'Read', 'Write', 'Delete', 'Alter'],
  DescribeConfigs: ['DescribeConfigs', 'AlterConfigs'],
}

export function responseOf(acls: readonly Acl[], question: Question): RightsResponse {
  const { principal, operation } = question
  const about = acls.filter((acl) => isAbout(acl, question))
  const own = about.filter(
    (acl) => [principal, 'User:*'].includes(acl.principal) && aclHostProblem(acl.host) === null,
  )
  const denying = own.filter(
    (acl) => acl.permission === 'deny' && [operation, 'All'].includes(acl.operation),
  )
  const denied = denying.find(({ host }) => host === '*')
  if (denied !== undefined) {
    return { isAllowed: false, verdict: onlySuper, reason: 'An ACL denies it.', because: denied }
  }
  const enough = [...(implied[operation] ?? [operation]), 'All']
  const refused = [...new Set(denying.map(({ host }) => host))]
  const allowing = own.filter(
    ({ permission, operation: one, host }) =>
      permission === 'allow' &&
      enough.includes(one) &&
      !refused.some((denied) => includesHost(denied, host)),
  )
  const allowed = allowing.find(({ host }) => host === '*') ?? allowing[0]
  if (allowed !== undefined) {
    const excepted = refused.filter((host) => includesHost(allowed.host, host)).join(', ')
    const only = allowed.host === '*' ? [] : [`only from ${allowed.host}`]
    const limits = excepted === '' ? only : [...only, `not from ${excepted}`]
    const where = limits.length === 0 ? '' : `, but ${limits.join(', and ')}`
    const isDirect = allowed.operation === operation || allowed.operation === 'All'
    const how = isDirect ? 'An ACL allows it' : `The ${allowed.operation} permission implies it`
    return { isAllowed: true, verdict: 'Yes.', reason: `${how}${where}.`, because: allowed }
  }
  if (about.length > 0) {
    const reason = 'The ACLs of this resource do not allow it.'
    return { isAllowed: false, verdict: onlySuper, reason, because: null }
  }
  const reason =
    'Only super users have access then, unless the brokers have ' +
    'allow.everyone.if.no.acl.found=true.'
  return { isAllowed: false, verdict: 'No ACL matches this resource.', reason, because: null }
}

/** Kafka's protocol does not tell who the super users are. */
const onlySuper = 'Only as a super user.'

/** Corrects a refusal by the ACLs with what the brokers themselves say of this user. */
export function withBrokersDecision(response: RightsResponse, isAllowed: boolean): RightsResponse {
  if (!isAllowed) return { ...response, verdict: 'No.' }
  const reason =
    response.verdict === onlySuper
      ? 'It is a super user: the brokers allow it regardless of ACLs.'
      : 'The brokers allow it without an ACL: for a super user, or for all users.'
  return { isAllowed, verdict: 'Yes.', reason, because: null }
}

/** The operations shown, most important first. */
const reported = ['Read', 'Write', 'Describe', 'Delete', 'Alter', 'AlterConfigs'] as const
const principalsMax = 500

/** The rights on a topic of the first `principalsMax` users in its ACLs, if they have any. */
export function rightsOn(acls: readonly Acl[], topic: string): TopicRights[] {
  const resource = { resourceType: 'topic', resourceName: topic } as const
  const about = acls.filter((acl) => isAbout(acl, resource))
  const principals = about.map(({ principal }) => principal)
  return [...new Set(principals)].slice(0, principalsMax).flatMap((principal) => {
    const operations = reported.filter((operation) => {
      return responseOf(about, { ...resource, principal, operation }).isAllowed
    })
    return operations.length === 0 ? [] : [{ principal, operations }]
  })
}

function isAbout(
  acl: Acl,
  { resourceType, resourceName }: Pick<Question, 'resourceType' | 'resourceName'>,
): boolean {
  if (acl.resourceType !== resourceType) return false
  if (acl.patternType === 'prefixed') return resourceName.startsWith(acl.resourceName)
  return acl.resourceName === '*' || acl.resourceName === resourceName
}
