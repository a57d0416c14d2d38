// What clients of STOMP rely on.

import { expect } from 'vitest'
import { nodeAt } from '../../../support/rabbit/broker.ts'
import { type Scenario, unique } from '../../../support/rabbit/scene.ts'
import { StompClient } from '../../../support/stomp-client.ts'

export function stomp(scenario: Scenario): void {
  for (const first of ['SUBSCRIBE', 'SEND']) {
    scenario(`only the first frame for a queue needs its properties: ${first}`, async (scene) => {
      const client = StompClient.to(Number(nodeAt(scene.broker, 0).stomp.split(':').at(-1)))
      const destination = `/queue/${unique('chat')}`
      const propertiesIn = (command: string) => (command === first ? { 'x-max-length': '9' } : {})
      const frames = {
        SEND: () => client.call('SEND', { destination, ...propertiesIn('SEND') }, 'a'),
        SUBSCRIBE: () =>
          client.call('SUBSCRIBE', { destination, id: '1', ...propertiesIn('SUBSCRIBE') }),
      }
      try {
        await client.logIn({ login: 'guest', passcode: 'guest', host: '/' })
        const asks = Object.values(frames)
        for (const call of first === 'SEND' ? asks : asks.toReversed()) await call()
        expect(await client.next()).toMatchObject({ command: 'MESSAGE', body: 'a' })
      } finally {
        client.close()
      }
    })
  }
}
