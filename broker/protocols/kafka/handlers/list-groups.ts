// ListGroups (key 16), versions 0-5: the groups of this coordinator, filtered by state (KIP-518,
// v4) and type (KIP-848, v5). Filters ignore case.
// Differs from Kafka: a group without members and stored data is deleted at once.

import type { Handler } from './handler.ts'

export const listGroups: Handler<'listGroups'> = (request, { groups }) => groups.listGroups(request)
