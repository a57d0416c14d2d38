// Decides from a survey whether a quorum has to be, and may be, founded again. Pure.

import { compareCopies } from '@samsa/controller/recovery/copy'
import type { CopyHeader } from '@samsa/proto/grpc/gen/metadata-copies'
import type { SurveyResult } from './survey.ts'

export type Verdict =
  | { readonly kind: 'led'; readonly source: string }
  /** A majority of the voters have their logs. */
  | { readonly kind: 'whole'; readonly nodeIds: readonly number[] }
  | { readonly kind: 'mixed'; readonly clusters: ReadonlyMap<string, readonly string[]> }
  | { readonly kind: 'empty' }
  | { readonly kind: 'lost' }

export function decideRecovery(results: readonly SurveyResult[]): Verdict {
  const copies = results
    .flatMap(({ source, header }) => (header === null ? [] : [{ source, header }]))
    .filter(({ header }) => header.offset >= 0)
    .toSorted((a, b) => compareCopies(b.header, a.header))
  const [newest] = copies
  if (newest === undefined) return { kind: 'empty' }
  const byCluster = [...Map.groupBy(copies, ({ header }) => header.clusterId)]
  if (byCluster.length > 1) {
    const clusters = new Map(byCluster.map(([id, own]) => [id, own.map(({ source }) => source)]))
    return { kind: 'mixed', clusters }
  }

  // The voters of a quorum that was replaced count for nothing.
  const latest = copies.filter(({ header }) => header.recoveredAtMs === newest.header.recoveredAtMs)
  const led = latest.find(({ header }) => header.hasLeader)
  if (led !== undefined) return { kind: 'led', source: led.source }
  const headers = latest.map(({ header }) => header)
  const voters = headers.find((header) => header.voters.length > 0)?.voters ?? []
  const nodeIds = voters.flatMap((id) => headers.find(({ voter }) => voter === id)?.nodeId ?? [])
  return 2 * nodeIds.length > voters.length ? { kind: 'whole', nodeIds } : { kind: 'lost' }
}

/** The silent sources that no response stands for: they may have a newer copy, or a quorum. */
export function unanswered(results: readonly SurveyResult[], ownId: number): SurveyResult[] {
  const headers = results.flatMap(({ header }) => header ?? [])
  return results.filter(({ nodeId, isSilentBroker = false }) => {
    // A controller that has restarted does not know that its last entries were committed, however
    // old they are. So its log does not stand for the copy of its node's broker.
    const responses = (header: CopyHeader) =>
      header.nodeId === nodeId && !(isSilentBroker && header.voters.length > 0)
    return nodeId !== ownId && !headers.some(responses)
  })
}

/** The log directories of the brokers that have told them. */
export function directoriesOf(headers: readonly CopyHeader[]): Map<number, string[]> {
  const reported = headers.filter(({ directoryIds }) => directoryIds.length > 0)
  const byNode = [...Map.groupBy(reported, ({ nodeId }) => nodeId)]
  return new Map(byNode.map(([id, own]) => [id, own.flatMap(({ directoryIds }) => directoryIds)]))
}
