// Joining a Kafka Streams group requires the rights to read the group and to describe every topic
// in its topology.

import { streamsGroupHeartbeat } from '@samsa/broker/protocols/kafka/guards/streams-groups'
import { apis } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { Reader } from '@samsa/proto/wire/reader'
import { Writer } from '@samsa/proto/wire/writer'
import { describe, expect, it } from 'vitest'
import { callerWith, guardContext } from '../../../../../support/rights/fake-caller.ts'
import { internalTopic, wordCount } from '../../../../../support/streams-member.ts'

const everything = ['READ GROUP g', 'DESCRIBE TOPIC words', 'DESCRIBE TOPIC by-word']
const counts = 'DESCRIBE TOPIC counts'

/** The result of a join with the `allowed` rights; the default topology is word count. */
function join(allowed: readonly string[], topology: typeof wordCount | null = wordCount) {
  const rights = callerWith(...allowed)
  const { request } = apis.streamsGroupHeartbeat
  const writer = new Writer()
  request.encode(
    writer,
    { groupId: 'g', memberId: 'm', memberEpoch: 0, endpointInformationEpoch: 0, topology },
    0,
  )
  const asked = request.decode(new Reader(writer.toBuffer()), 0)
  const context = guardContext(0)
  const guarded = streamsGroupHeartbeat(asked, rights, context)
  return 'response' in guarded ? guarded.response.errorCode : errorCodes.NONE
}

describe('a heartbeat of a streams group', () => {
  it('needs READ on the group', () => {
    expect(join([...everything, counts])).toBe(errorCodes.NONE)
    expect(join([...everything.slice(1), counts])).toBe(errorCodes.GROUP_AUTHORIZATION_FAILED)
  })

  it.each(['words', 'by-word', 'counts'])('needs DESCRIBE on topic %s', (hidden) => {
    const allowed = [...everything, counts].filter((right) => !right.endsWith(` ${hidden}`))
    expect(join(allowed)).toBe(errorCodes.TOPIC_AUTHORIZATION_FAILED)
  })

  it('needs DESCRIBE on a repartition topic that is only a sink', () => {
    const [first, ...others] = wordCount.subtopologies
    if (first === undefined) throw new Error('no subtopology')
    const writes = { ...first, repartitionSinkTopics: ['by-word', 'elsewhere'] }
    const topology = { ...wordCount, subtopologies: [writes, ...others] }
    expect(join([...everything, counts], topology)).toBe(errorCodes.TOPIC_AUTHORIZATION_FAILED)
    expect(join([...everything, counts, 'DESCRIBE TOPIC elsewhere'], topology)).toBe(
      errorCodes.NONE,
    )
  })

  it.each([
    ['stateChangelogTopics', 'delivery.target'],
    ['repartitionSourceTopics', 'delivery.target'],
    ['repartitionSourceTopics', 'delivery.questions.topic'],
  ])('needs WRITE on the topic that one of its %s names in %s', (kind, config) => {
    const topics = { [kind]: [internalTopic('counts', { [config]: 'payments' })] }
    const subtopologies = wordCount.subtopologies.map((one) => ({ ...one, ...topics }))
    const topology = { ...wordCount, subtopologies }
    expect(join([...everything, counts], topology)).toBe(errorCodes.TOPIC_AUTHORIZATION_FAILED)
    expect(join([...everything, counts, 'WRITE TOPIC payments'], topology)).toBe(errorCodes.NONE)
  })

  it('needs no topic ACLs if it has no topology', () => {
    expect(join(['READ GROUP g'], null)).toBe(errorCodes.NONE)
  })
})
