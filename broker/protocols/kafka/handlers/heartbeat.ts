// Heartbeat (key 12), versions 0-4: keeps a member of a classic group alive, and tells it of a
// rebalance. KIP-345 static members (v3).
// Differs from Kafka: nothing known.

import type { Handler } from './handler.ts'

export const heartbeat: Handler<'heartbeat'> = (request, { groups }, context) =>
  groups.heartbeat(request, context)
