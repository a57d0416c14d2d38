// The SQLite tables of the index of undelivered records (hold-index.ts), and what their rows mean.

import type { HeldEntry, ListedRecord, SentPart } from './index-entries.ts'
import type { Location } from './locations.ts'

export type Value = number | string | Uint8Array | null
export type Row = Record<string, Value>

const locationColumns = 'batch integer, start integer, stop integer, checksum integer'

// While a record is being delivered, `due` is -1 minus its due time. `asked` is set for half
// messages: the number of questions to the producer, or -1 if the message was committed while a
// question was being sent. `stored` is set for records that were carried to that offset. The
// table `open` has the records of open transactions; see also overtaken.ts and job-*.ts.
export const schema = `
  create table if not exists held (
    offset integer primary key, due integer not null, size integer not null,
    key_hash integer, name blob, asked integer, ${locationColumns}, stored integer
  ) strict;
  create index if not exists held_due on held (due) where asked is null;
  create index if not exists held_asked on held (due) where asked is not null;
  create index if not exists held_name on held (name) where name is not null;
  create index if not exists held_stored on held (stored) where stored is not null;
  create table if not exists open (
    producer integer not null, offset integer not null, due integer not null,
    size integer not null, key_hash integer, name blob, kind text not null,
    any_key integer not null, ${locationColumns},
    primary key (producer, offset)
  ) strict, without rowid;
  create table if not exists overtaken (
    offset integer primary key, kept integer not null, is_removed integer not null
  ) strict;
  create index if not exists overtaken_kept on overtaken (kept);
  create table if not exists job_ids (
    digest blob primary key, offset integer not null, time integer not null
  ) strict, without rowid;
  create index if not exists job_ids_offset on job_ids (offset);
  create table if not exists job_states (
    offset integer primary key, kind integer not null, last integer not null,
    progress integer, error integer
  ) strict;
  create table if not exists job_parents (
    offset integer primary key, ended integer not null, failed integer not null
  ) strict;
  create table if not exists job_children (
    parent integer not null, child integer not null, at integer not null,
    primary key (parent, child)
  ) strict, without rowid;
  create table if not exists job_repeats (row integer primary key, digest blob unique) strict;
  create table if not exists part (
    topic_id text not null, partition integer not null, is_question integer not null,
    producer_id integer not null, after_offset integer not null, offsets text not null,
    primary key (topic_id, partition)
  ) strict, without rowid;
  create table if not exists state (
    id integer primary key check (id = 1), position integer not null,
    leader_epoch integer not null, pending integer not null
  ) strict;
`

/** Version of the file format; a file with another version is rebuilt. */
export const formatVersion = 5

export function listedOf(row: Row): ListedRecord {
  const [offset, due] = [Number(row['offset']), Number(row['due'])]
  const isOnItsWay = due < 0
  const isUndecided = row['asked'] !== null
  const listed = { offset, dueMs: isOnItsWay ? -due - 1 : due, isOnItsWay, isUndecided }
  return row['stored'] === null ? listed : { ...listed, carriedTo: Number(row['stored']) }
}

export function entryOf(row: Row): HeldEntry {
  const { offset, due, size, key_hash: keyHash, name, kind, batch, start, stop, checksum } = row
  const range = { lastOffset: Number(batch), start: Number(start), end: Number(stop) }
  return {
    offset: Number(offset),
    dueMs: Number(due),
    sizeBytes: Number(size),
    keyHash: keyHash === null ? null : Number(keyHash),
    name: name instanceof Uint8Array ? Buffer.from(name) : null,
    matchesAnyKey: row['any_key'] === 1,
    kind: kind as HeldEntry['kind'],
    location: batch === null ? null : { ...range, checksum: Number(checksum) },
  }
}

export function valuesOf(location: Location | null): Value[] {
  if (location === null) return [null, null, null, null]
  return [location.lastOffset, location.start, location.end, location.checksum]
}

export function partOf(row: Row): SentPart {
  return {
    topicId: String(row['topic_id']),
    partition: Number(row['partition']),
    isQuestion: row['is_question'] === 1,
    producerId: Number(row['producer_id']),
    afterOffset: Number(row['after_offset']),
    offsets: JSON.parse(String(row['offsets'])) as number[],
  }
}
