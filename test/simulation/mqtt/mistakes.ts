// Bugs that are planted in the real code, to verify that the checks detect them.

import { vi } from 'vitest'
import { Entry } from '../../../broker/features/mqtt/coordinator/entry.ts'
import { InFlight } from '../../../broker/features/mqtt/coordinator/in-flight.ts'
import { Outbox } from '../../../broker/features/mqtt/coordinator/outbox.ts'
import { Shard } from '../../../broker/features/mqtt/coordinator/shard.ts'
import { WriteQueue } from '../../../broker/features/mqtt/coordinator/write-queue.ts'
import { Session } from '../../../broker/features/mqtt/session/session.ts'
import { Window } from '../../../broker/features/mqtt/session/window.ts'

export const mistakes = {
  'does not wait for commits': () =>
    vi.spyOn(WriteQueue.prototype, 'afterCommit').mockImplementation(queueMicrotask),
  'matches records again after an election': () =>
    vi.spyOn(Entry.prototype, 'isNew').mockReturnValue(true),
  'leaves backlogs out of a checkpoint': () =>
    vi.spyOn(Entry.prototype, 'onBacklogChanged').mockReturnValue(),
  'forgets its outbox': () => vi.spyOn(Outbox.prototype, 'load').mockReturnValue(),
  "forgets the client's packet ids": () =>
    vi.spyOn(InFlight.prototype, 'holdReceived').mockReturnValue(),
  'does not say what is unacknowledged': () =>
    vi.spyOn(Window.prototype, 'unackedOf').mockReturnValue([]),
  'accepts a client before its will is out': () =>
    vi.spyOn(Shard.prototype, 'isInOutbox').mockReturnValue(false),
  "drops a lost member's messages": () => vi.spyOn(Session.prototype, 'takeBack').mockReturnValue(),
  'takes living nodes for dead': () => vi.spyOn(Shard.prototype, 'isAlive').mockReturnValue(false),
  'keeps the memberships of ended sessions': () =>
    vi.spyOn(Shard.prototype, 'endMembership').mockReturnValue(),
}
