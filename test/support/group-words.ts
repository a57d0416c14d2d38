// The group coordinator's responses and records as short text, for the traces of group-driver.ts.

import { errorByCode } from '@samsa/proto/kafka/errors'
import type { FetchedOffsets } from '../../broker/coordinator/group/messages.ts'
import { readGroupRecord } from '../../broker/coordinator/group/read-record.ts'
import type { KeyValueRecord } from '../../broker/coordinator/partition-writer.ts'

/** The fields that the trace shows, of any response. */
export interface ResponseFields {
  readonly errorCode?: number
  readonly memberId?: string
  readonly generationId?: number
  readonly leader?: string
  readonly protocolName?: string | null
  readonly skipAssignment?: boolean
  readonly members?: readonly ResponseFields[]
  readonly assignment?: Buffer
  readonly topics?: readonly { readonly partitions: readonly ResponseFields[] }[]
}

/** `type` is that of the request's event. */
export function responseWords(type: string, response: ResponseFields): string {
  if (type === 'joinGroup') return joinWords(response)
  if (type === 'commitOffsets') return commitWords(response)
  if (type === 'fetchOffsets') return fetchedWords(response as FetchedOffsets).join(' ')
  if (type === 'leaveGroup') return (response.members ?? []).map(codeWord).join(' ')
  const details =
    type === 'syncGroup' && response.errorCode === 0 ? ` ${String(response.assignment)}` : ''
  return `${codeWord(response)}${details}`
}

function codeWord({ errorCode = 0 }: ResponseFields): string {
  return errorByCode(errorCode)?.name ?? String(errorCode)
}

function joinWords(response: ResponseFields): string {
  if (response.errorCode !== 0) return codeWord(response)
  const members = response.members?.map(({ memberId }) => memberId).join(',') ?? ''
  const leads = members === '' ? `follows ${response.leader}` : `leads ${members}`
  const skips = response.skipAssignment === true ? ' skips assignment' : ''
  return `generation ${response.generationId} ${response.protocolName} ${leads}${skips}`
}

function commitWords({ topics = [] }: ResponseFields): string {
  return topics.flatMap(({ partitions }) => partitions.map(codeWord)).join(' ')
}

export function fetchedWords(response: FetchedOffsets): string[] {
  return response.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, committedOffset }) => {
      return `${name}-${partitionIndex}=${committedOffset}`
    }),
  )
}

/** A record as text: 'write group g 1 a-1:a!', 'remove offset g t-0'. */
export function recordWords(record: KeyValueRecord): string {
  const decoded = readGroupRecord(record)
  if (decoded.type === 'offset') {
    const { topic, partition } = decoded.key
    const name = `offset ${decoded.groupId} ${topic}-${partition}`
    return decoded.value === null ? `remove ${name}` : `write ${name}=${decoded.value.offset}`
  }
  if (decoded.type === 'other') return 'write other'
  if (decoded.type === 'change') {
    const { type, groupId, value } = decoded.record
    return `${value === null ? 'remove' : 'write'} ${type} ${groupId}`
  }
  if (decoded.metadata === null) return `remove group ${decoded.groupId}`
  const members = decoded.metadata.members.map(({ memberId, assignment }) => {
    return `${memberId}:${assignment.toString()}`
  })
  return ['write group', decoded.groupId, decoded.metadata.generation, ...members].join(' ')
}
