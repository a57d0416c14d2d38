// How long a connection is still read after another has asked for its session: until it has carried
// out what its client had sent. A client that connects again at once overtakes its last packets.

import type { Timers } from '../../../runtime/clock.ts'
import { lastPacketsCheckMs, lastPacketsMsMax, restOfPacketMs } from './limits.ts'

/** `busy`: bytes have come since the last look, or some wait. `partial`: a packet is incomplete. */
export type Input = 'busy' | 'partial' | 'empty'

/** Between two checks the sockets are read, even if the node stalls. */
const quietMsMin = { empty: 2 * lastPacketsCheckMs, partial: restOfPacketMs }

export function afterLastPackets(timers: Timers, recheck: () => Input, onDone: () => void): void {
  let [waitedMs, quietMs] = [0, 0]
  const check = () => {
    const input = recheck()
    waitedMs += lastPacketsCheckMs
    quietMs = input === 'busy' ? 0 : quietMs + lastPacketsCheckMs
    if (waitedMs >= lastPacketsMsMax || (input !== 'busy' && quietMs >= quietMsMin[input])) onDone()
    else timers.schedule(lastPacketsCheckMs, check)
  }
  timers.schedule(lastPacketsCheckMs, check)
}
