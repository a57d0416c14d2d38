// AlterShareGroupOffsets and DeleteShareGroupOffsets at a coordinator that is not ready yet,
// although another broker already directs clients to it.

import { alterShareGroupOffsets } from '@samsa/broker/protocols/kafka/handlers/alter-share-group-offsets'
import { deleteShareGroupOffsets } from '@samsa/broker/protocols/kafka/handlers/delete-share-group-offsets'
import type { RequestContext } from '@samsa/broker/protocols/kafka/handlers/handler'
import type { Services } from '@samsa/broker/protocols/kafka/services'
import { offsetsTopic } from '@samsa/controller/topic-names'
import { errorCodes } from '@samsa/proto/kafka/errors'
import { describe, expect, it } from 'vitest'
import { FakeTime } from '../../../../../support/disk/log-fixture.ts'
import { settled } from '../../../../../support/share-partition.ts'

describe.each(Object.entries({ alterShareGroupOffsets, deleteShareGroupOffsets }))(
  '%s',
  (_, handler) => {
    function open() {
      const time = new FakeTime()
      const state = { isServing: false }
      const topicsByName = new Map<string, object>()
      const respond = async () => ({
        errorCode: errorCodes[state.isServing ? 'NONE' : 'NOT_COORDINATOR'],
      })
      const led = { partitionFor: () => 0, isServing: () => state.isServing }
      const services = {
        nodeId: 1,
        clock: time,
        timers: time,
        metadata: () => ({ features: new Map([['share.version', 1]]), topicsByName }),
        groups: { led, alterShareOffsets: respond, deleteShareOffsets: respond },
      } as unknown as Services
      const call = () => handler({ groupId: 'g', topics: [] }, services, {} as RequestContext)
      const elect = (leader: number) => topicsByName.set(offsetsTopic, { partitions: [{ leader }] })
      return { time, state, call, elect }
    }

    it('waits until the broker knows of its partition and has loaded it', async () => {
      const { time, state, call, elect } = open()
      const asking = call()
      await settled()
      elect(1)
      time.advance(100)
      await settled()
      state.isServing = true
      time.advance(100)
      expect(await asking).toEqual({ errorCode: errorCodes.NONE })
    })

    it('is refused after a bounded wait, and at once where another broker leads', async () => {
      const { time, call, elect } = open()
      const asking = call()
      time.advance(3_000)
      expect(await asking).toEqual({ errorCode: errorCodes.NOT_COORDINATOR })
      elect(2)
      expect(await call()).toEqual({ errorCode: errorCodes.NOT_COORDINATOR })
    })
  },
)
