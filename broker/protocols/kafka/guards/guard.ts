// Guards run between a request and its handler when an authorizer is configured: they remove the
// parts that the caller may not use, and add errors for them to the response. There is one per API,
// in guards/; table.ts assigns them.

import type { MetadataImage } from '@samsa/controller/image'
import type { ApiName } from '@samsa/proto/kafka/apis'
import { errorCodes } from '@samsa/proto/kafka/errors'
import type { InternalTopics } from '../../../config/internal-topics.ts'
import type { Caller } from '../../shared/rules/caller.ts'
import type { RequestOf, ResponseOf } from '../handlers/handler.ts'

export interface GuardContext {
  readonly apiVersion: number
  readonly image: MetadataImage
  /** `auto.create.topics.enable` */
  readonly autoCreateTopicsEnable: boolean
  readonly internalTopics: InternalTopics
}

export type Guarded<N extends ApiName> =
  /** The response without calling the handler. */
  | { readonly response: ResponseOf<N> }
  | {
      readonly request: RequestOf<N>
      /** Adds the errors of the removed parts to the handler's response. */
      readonly complete?: (response: ResponseOf<N>) => ResponseOf<N>
    }

export type Guard<N extends ApiName> = (
  request: RequestOf<N>,
  caller: Caller,
  context: GuardContext,
) => Guarded<N>

/**
 * Thrown to refuse a request that gets no response (Produce with acks=0); closes the connection, so
 * that the client notices.
 */
export class UnansweredRefusal extends Error {
  override readonly name = 'UnansweredRefusal'
}

/** Completes a response by adding the refused rows to one of its lists. */
export function adding<
  Key extends string,
  Response extends Readonly<Record<Key, readonly unknown[]>>,
>(key: Key, refused: NoInfer<Response[Key]>) {
  return (response: Response): Response => ({ ...response, [key]: [...response[key], ...refused] })
}

export function split<T>(items: readonly T[], isAllowed: (item: T) => boolean): [T[], T[]] {
  const allowed: T[] = []
  const denied: T[] = []
  for (const item of items) (isAllowed(item) ? allowed : denied).push(item)
  return [allowed, denied]
}

/**
 * Adds the refused topics of a group to its first row without an error. A request may name a group
 * many times, and adding them to each row would multiply the response.
 */
export function withRefusedTopics<
  G extends {
    readonly groupId: string
    readonly errorCode?: number | undefined
    readonly topics: readonly unknown[]
  },
>(
  answered: readonly G[],
  refused: readonly { readonly groupId: string; readonly topics: G['topics'] }[],
): G[] {
  const byGroup = Map.groupBy(refused, ({ groupId }) => groupId)
  return answered.map((group) => {
    const rows = byGroup.get(group.groupId)
    if (rows === undefined || (group.errorCode ?? errorCodes.NONE) !== errorCodes.NONE) return group
    byGroup.delete(group.groupId)
    return { ...group, topics: [...group.topics, ...rows.flatMap(({ topics }) => topics)] }
  })
}

/** The name of a topic that is requested by name or id; null for an unknown id. */
export function topicNameOf(
  { name, topicId }: { readonly name: string | null; readonly topicId: string },
  { image }: GuardContext,
): string | null {
  if (name !== null && name !== '') return name
  return image.topicsById.get(topicId)?.name ?? null
}
