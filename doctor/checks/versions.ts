// Checks that all brokers run one release, and that feature levels were raised after an upgrade.

import { type SupportedFeature, samsaFeature } from '@samsa/kafka-client/nodes/cluster-state'
import { type Snapshot, valueOr } from '../snapshot.ts'
import { brokerGaps, type Check, controllersGap, countedAs, type Risk, subject } from './check.ts'

export const checkVersions: Check = (snapshot) => {
  const { brokers } = snapshot
  const answered = brokers.flatMap(({ id, features, description }) => {
    if (features.kind === 'unknown') return []
    const release = valueOr(description, null)?.release
    return [{ id, features: features.value, release }]
  })
  const releases = new Set(answered.flatMap((one) => one.release ?? []))
  const isMixed = releases.size > 1 || new Set(answered.map(levelsOf)).size > 1
  const gaps = [
    // A single broker cannot differ from itself.
    ...brokerGaps(brokers, (one) => (brokers.length > 1 ? one.description : one.features)),
    controllersGap(snapshot),
  ]
  if (isMixed) {
    const risk: Risk = {
      id: 'mixed-versions',
      severity: 'warning',
      summary: 'The brokers run different releases. That is meant only for the time of an upgrade.',
      subjects: answered.map(({ id, release, features }) => {
        const level = features.find(({ name }) => name === 'metadata.version')?.max ?? 0
        return subject('node', id, release ?? `supports metadata.version ${level}`)
      }),
      fix: 'Finish the upgrade: restart the remaining nodes with the new release, one at a time.',
    }
    return { risks: [risk], gaps }
  }
  // A broker that is down may run an older release, and could not join again.
  const supported = answered.length === brokers.length ? (answered[0]?.features ?? []) : []
  return { risks: [unfinalized(snapshot, supported)], gaps }
}

function levelsOf({ features }: { features: readonly SupportedFeature[] }): string {
  return features
    .map(({ name, min, max }) => `${name} ${min} ${max}`)
    .toSorted()
    .join()
}

function unfinalized({ state }: Snapshot, supported: readonly SupportedFeature[]): Risk {
  const low = supported.flatMap(({ name, max }) => {
    const level = state.features.find((one) => one.name === name)?.level ?? 0
    return level < max && isRaisedByHand(name) ? [{ name, level, max }] : []
  })
  const ofKafka = low.filter(({ name }) => name !== samsaFeature && /^\w[\w.]{0,99}$/.test(name))
  const pairs = ofKafka.slice(0, 20).map(({ name, max }) => `${name}=${max}`)
  const isUnfinalized = low.some(({ name }) => name === samsaFeature)
  return {
    id: 'features-not-finalized',
    severity: 'info',
    summary: `${countedAs(low.length, 'feature', 'is', 'are')} below the level that all brokers support.`,
    subjects: low.map(({ name, level, max }) => subject('feature', name, `${level} of ${max}`)),
    fix: 'Raise the levels once all nodes are upgraded, and you will not go back.',
    command: isUnfinalized ? 'samsa cluster finalize' : `samsa cluster features ${pairs.join(' ')}`,
  }
}

/** A migration raises kraft.version, and a first use the further levels of release 0.5.0. */
function isRaisedByHand(name: string): boolean {
  return name === samsaFeature || (!name.startsWith('samsa.') && name !== 'kraft.version')
}
