// The process of a Bystander: an honest client that runs independently of the attacker. Writes
// errors to standard error and exits.

import { GoodClient } from './good-client.ts'

/** The calls that the process answers. */
export type BystanderCall = 'times' | 'stop'
export type BystanderResponse =
  | { readonly type: 'started' }
  /** Durations of the sends since the last call, in milliseconds. */
  | { readonly type: 'times'; readonly sendMs: readonly number[] }
  | { readonly type: 'stopped'; readonly sent: number }

const [bootstrap = '', topic = ''] = process.argv.slice(2)
const client = new GoodClient(bootstrap, topic)
const respond = (message: BystanderResponse) => process.send?.(message)

async function stop(): Promise<void> {
  await client.stop()
  respond({ type: 'stopped', sent: client.sent })
  process.disconnect?.()
}

process.on('message', (call: BystanderCall) => {
  if (call === 'times') respond({ type: 'times', sendMs: client.sendMs.splice(0) })
  else void stop()
})

await client.start()
respond({ type: 'started' })
