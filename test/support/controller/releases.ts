// Brokers and metadata as earlier releases have them.

import { featureRecord, metadataLevelFeature, registeredFeatures } from '@samsa/controller/features'
import type { FeatureRange, MetadataImage } from '@samsa/controller/image'
import { applied } from './controllers.ts'

/** Level 1 is that of 0.4.0, and level 2 that of 0.5.0. */
export function featuresUpTo(maxVersion: number): FeatureRange[] {
  return registeredFeatures.map((range) =>
    range.name === metadataLevelFeature ? { ...range, maxVersion } : range,
  )
}

/** As 0.5.0 has founded it. */
export function unfinalized(image: MetadataImage): MetadataImage {
  const levels = [metadataLevelFeature, 'samsa.held.version']
  return applied(
    image,
    levels.map((name) => featureRecord(name, 1)),
  )
}
