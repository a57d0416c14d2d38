// Checks for stored ACLs that no request can match.

import { aclProblem } from '@samsa/kafka-client/access/acl-problems'
import { type Check, countedAs, notChecked, type Risk, subject } from './check.ts'

const kinds = [
  {
    permission: 'deny',
    id: 'denial-never-matches',
    severity: 'critical',
    noun: 'denial',
    result: 'Users keep the access that was meant to be denied.',
  },
  {
    permission: 'allow',
    id: 'permission-never-matches',
    severity: 'warning',
    noun: 'permission',
    result: 'Users lack the access that was meant to be granted.',
  },
] as const

export const checkAcls: Check = ({ acls }) => {
  if (acls.kind === 'unknown') return notChecked(acls)
  const risks = kinds.map(({ permission, id, severity, noun, result }): Risk => {
    const subjects = acls.value.flatMap((acl) => {
      const problem = acl.permission === permission ? aclProblem(acl) : null
      const { principal, operation, resourceType, resourceName } = acl
      const what = `${operation} on ${resourceType} ${resourceName}`
      return problem === null ? [] : [subject('acl', principal, `${what}: ${problem}`)]
    })
    return {
      id,
      severity,
      summary: `${countedAs(subjects.length, noun, 'matches', 'match')} no request. ${result}`,
      subjects,
      fix: 'Add the right ACL with samsa acl add, and then remove this one with samsa acl remove.',
      command: 'samsa acl list',
    }
  })
  return { risks, gaps: [] }
}
