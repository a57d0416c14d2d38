// What the records of consumer, share and streams groups have in common.

import { decodeVersioned } from '@samsa/proto/kafka/versioned'
import type { Message } from '@samsa/proto/wire/message'
import type { TargetEpoch } from './apply-record.ts'

/** Null for a tombstone. Throws DecodeError for a damaged value and for an unknown version. */
export function read<Out>(schema: Message<Out, never>, bytes: Buffer | null): Out | null {
  return bytes === null ? null : decodeVersioned(schema, bytes)
}

export function readTargetEpoch(
  schema: Message<Record<'assignmentEpoch' | 'assignmentTimestamp', number>, never>,
  bytes: Buffer | null,
): TargetEpoch | null {
  const value = read(schema, bytes)
  return value && { epoch: value.assignmentEpoch, timestampMs: value.assignmentTimestamp }
}

interface StoredAssignment {
  readonly partitions: readonly number[]
  readonly assignmentEpochs: readonly number[] | null
}

/** Records from before KIP-1251 have no epochs; the member's own epoch is safe. */
export function readAssigned<Key extends string>(
  key: Key,
  stored: readonly (StoredAssignment & Readonly<Record<Key, string>>)[],
  memberEpoch: number,
): Map<string, Map<number, number>> {
  const assigned = new Map<string, Map<number, number>>()
  for (const { [key]: id, partitions, assignmentEpochs } of stored) {
    const epochs = assigned.get(id) ?? new Map<number, number>()
    for (const [index, partition] of partitions.entries()) {
      epochs.set(partition, assignmentEpochs?.[index] ?? memberEpoch)
    }
    if (epochs.size > 0) assigned.set(id, epochs)
  }
  return assigned
}
