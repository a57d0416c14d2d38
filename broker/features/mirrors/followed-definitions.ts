// Makes this cluster's vhosts, exchanges, queues, bindings and policies follow the source's. Owns
// the last comparison, so that a round in which neither side has changed costs nothing.

import type { MetadataImage } from '@samsa/controller/image'
import type { Definition } from '@samsa/controller/topology/definitions'
import type { MirrorContext } from './context.ts'
import { type Comparison, definitionChanges } from './definition-changes.ts'
import { definitionsPerRequest } from './limits.ts'
import type { Extras } from './source-extras.ts'

export function comparisonOf(extras: Extras, image: MetadataImage, mirror: string): Comparison {
  return {
    theirs: extras.definitions,
    theirMirrorIds: extras.mirrorIds,
    ours: image.definitions,
    mirrorId: image.mirrors.get(mirror)?.id ?? '',
    topicOf(name) {
      const [known, topic] = [image.mirrorTopics.get(name), image.topicsByName.get(name)]
      if (known?.mirror !== mirror) return null
      const follows = known.state === 'mirroring' || known.state === 'paused'
      return follows && topic ? { id: topic.id, sourceId: known.sourceTopicId } : 'settled'
    },
  }
}

/** Resolves with what the controller has refused. */
export async function sendDefinitions(
  { controller }: MirrorContext,
  request: { readonly mirror: string; readonly takesOver: boolean },
  all: readonly Definition[],
): Promise<string[]> {
  const refused: string[] = []
  for (let from = 0; from < all.length; from += definitionsPerRequest) {
    const definitions = all.slice(from, from + definitionsPerRequest)
    refused.push(...(await controller.followDefinitions({ ...request, definitions })))
  }
  return refused
}

export class FollowedDefinitions {
  readonly #mirror: string
  readonly #context: MirrorContext
  #last: { readonly basis: readonly unknown[]; readonly leftOut: readonly string[] } | null = null

  constructor(mirror: string, context: MirrorContext) {
    this.#mirror = mirror
    this.#context = context
  }

  async follow(extras: Extras): Promise<{ leftOut: readonly string[]; problems: string[] }> {
    const [mirror, image] = [this.#mirror, this.#context.metadata()]
    const basis = [extras.edition, extras.mirrorIds.join(), image.definitions, image.mirrorTopics]
    if (this.#last?.basis.every((one, index) => one === basis[index])) {
      return { leftOut: this.#last.leftOut, problems: [] }
    }
    const { steps, leftOut } = definitionChanges(comparisonOf(extras, image, mirror))
    this.#last = steps.length === 0 ? { basis, leftOut } : null
    let problems: string[] = []
    for (const step of steps) {
      const refused = await sendDefinitions(this.#context, { mirror, takesOver: false }, step)
      problems = problems.concat(refused)
    }
    return { leftOut, problems }
  }
}
