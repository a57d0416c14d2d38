// Compares our handlers and coordinator with Apache Kafka 4.3.1's responses to the same requests.
// test/support/groups/record.ts records the vectors.

import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { brokerPort } from '../../../../../support/admin/local-node.ts'
import { startLocalGroups } from '../../../../../support/groups/local-groups.ts'
import { type GroupResponse, playGroups } from '../../../../../support/groups/player.ts'
import { groupScenario, scenarioSettings } from '../../../../../support/groups/scenario.ts'
import { settle } from '../../../../../support/memory-partition-writer.ts'

const vectors = new URL('../../../../../support/groups/vectors/kafka-4.3.1.json', import.meta.url)
const recorded = JSON.parse(readFileSync(vectors, 'utf8')) as GroupResponse[]

const node = await startLocalGroups(scenarioSettings)
const context = { clientHost: '127.0.0.1', signal: new AbortController().signal }
const responses = await playGroups(
  (client, api, version, request) =>
    node.call(api, version, request, { ...context, clientId: client }),
  {
    brokerPort,
    settle: async () => {
      await settle()
      node.time.advance(0)
      await settle()
    },
  },
)
node.groups.close()
await node.close()

/** Deliberate differences from Kafka: each removes or replaces part of a response. */
const differences: Readonly<Record<string, (response: Response) => void>> = {
  // Our error table has its own messages.
  'findCoordinator an unknown type, one key': (response) => {
    delete response.errorMessage
  },
  'findCoordinator an unknown type': ({ coordinators }) => {
    for (const coordinator of coordinators ?? []) delete coordinator.errorMessage
  },
  'findCoordinator a share group in an old version': ({ coordinators }) => {
    for (const coordinator of coordinators ?? []) delete coordinator.errorMessage
  },
  // The new leader among the remaining members is unspecified; Kafka takes a hash map's first.
  'joinGroup a second': withoutLeadership,
  'joinGroup a third, while the first has not rejoined': withoutLeadership,
  // A group that never had members and has no stored state is not kept.
  'listGroups with members': withoutVoidGroups,
  'listGroups oldest': withoutVoidGroups,
  'listGroups empty ones': withoutVoidGroups,
  'listGroups classic ones': withoutVoidGroups,
}

interface Response {
  errorMessage?: string
  coordinators?: { errorMessage?: string }[]
  leader?: string
  members?: unknown
  groups?: { groupId: string }[]
}

function withoutLeadership(response: Response): void {
  delete response.leader
  delete response.members
}

function withoutVoidGroups(response: Response): void {
  response.groups = (response.groups ?? []).filter(({ groupId }) => !groupId.startsWith('no-'))
}

function compared(name: string, response: unknown): unknown {
  // A tagged field of our own is not sent while it has its default.
  const asSent = (key: string, value: unknown) =>
    key === 'samsaLag' && value === -1 ? undefined : value
  const copy = JSON.parse(JSON.stringify(response, asSent)) as Response
  differences[name]?.(copy)
  return copy
}

describe('answers about groups', () => {
  it('were recorded for the current scenario', () => {
    const steps = recorded.map(({ title, client, api, version, request }) => {
      return { title, client, api, version, request }
    })
    expect(steps).toEqual(JSON.parse(JSON.stringify(groupScenario)))
  })

  it('list known differences from Kafka only for existing steps', () => {
    const names = groupScenario.map(({ api, title }) => `${api} ${title}`)
    expect(names).toEqual(expect.arrayContaining(Object.keys(differences)))
  })

  for (const [index, { title, api, version, response }] of recorded.entries()) {
    if (api === 'createTopics' || api === 'deleteTopics') continue
    it(`${api} ${version}: ${title}`, () => {
      const name = `${api} ${title}`
      expect(compared(name, responses[index]?.response)).toEqual(compared(name, response))
    })
  }
})
