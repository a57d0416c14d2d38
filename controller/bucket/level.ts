// Level 2 of samsa.bucket.version. Nodes below it would write under the cluster's id (name.ts),
// drop the backups of plain topics, and delete what is kept for an undo (undo.ts). Pure.

import { type DecideContext, Refusal } from '../decision.ts'
import { finalized } from '../feature-updates.ts'
import { bucketVersion } from '../features.ts'
import type { MetadataImage } from '../image.ts'
import { fullLevel } from './state.ts'

/** For a cluster's first use of a bucket. `isFull` is false while it has older nodes. */
export function firstLevel(image: MetadataImage, context: Pick<DecideContext, 'topicDefaults'>) {
  try {
    return { records: finalized(image, bucketVersion.name, context, fullLevel), isFull: true }
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    return { records: finalized(image, bucketVersion.name, context), isFull: false }
  }
}
