// Checks a topic at the end of a run: no record is lost, duplicated or out of order, and every
// client has read all records.

import type { ReadRecord } from '../conformance/records.ts'
import type { Entry, EverydayClient } from './everyday-client.ts'

/** The number of keys per writer: record n has key n modulo this number. */
const keysOfCompacted = 7

/** Faults in the records that a client wrote to a topic that keeps all records. */
export function faultsOfPlain(
  topic: string,
  log: readonly ReadRecord[],
  writer: EverydayClient,
): string[] {
  const texts = new Map(log.map((one) => [placeOf(one), one.value.toString()]))
  const isThere = (entry: Entry) =>
    Number.isNaN(entry.offset)
      ? log.some((one) => one.partition === entry.partition && one.value.toString() === entry.text)
      : texts.get(placeOf(entry)) === entry.text
  return [
    ...givenUp(topic, writer),
    ...writer.acknowledged
      .filter((one) => one.topic === topic && !isThere(one))
      .map((one) => `'${one.text}' was acknowledged at ${placeOf(one)} and is not there`),
    ...faultsOfOrder(log, writer),
  ]
}

/**
 * The same for a compacted topic. Partitions are checked one by one: a key moves when partitions
 * are added, and its older record stays in the former partition.
 */
export function faultsOfCompacted(
  topic: string,
  log: readonly ReadRecord[],
  writer: EverydayClient,
): string[] {
  const newest = new Map(log.map((one) => [`${one.key} in ${one.partition}`, one.value.toString()]))
  const written = new Map<string, string>()
  for (const one of writer.acknowledged) {
    if (one.topic !== topic) continue
    const number = Number(one.text.split(' ')[1])
    written.set(`${writer.name}-${number % keysOfCompacted} in ${one.partition}`, one.text)
  }
  return [
    ...givenUp(topic, writer),
    ...[...written]
      .filter(([key, text]) => newest.get(key) !== text)
      .map(([key, text]) => `${key} is '${newest.get(key)}' where '${text}' was written last`),
  ]
}

function givenUp(topic: string, writer: EverydayClient): string[] {
  return writer.givenUp
    .filter((one) => one.topic === topic)
    .map(({ reason }) => `gave up a record of ${topic}: ${reason}`)
}

/** Each number must occur once, and in send order within its partition. */
function faultsOfOrder(log: readonly ReadRecord[], { name }: EverydayClient): string[] {
  const seen = new Set<number>()
  const last = new Map<number, number>()
  const faults: string[] = []
  for (const record of log) {
    const [writer, text] = record.value.toString().split(' ')
    if (writer !== name) continue
    const number = Number(text)
    if (seen.has(number)) faults.push(`${number} is there twice, again at ${placeOf(record)}`)
    if (number < (last.get(record.partition) ?? -1)) {
      faults.push(`${number} at ${placeOf(record)} comes after a later one`)
    }
    seen.add(number)
    last.set(record.partition, number)
  }
  for (let number = 0; number < seen.size; number++) {
    if (!seen.has(number)) faults.push(`${number} is missing`)
  }
  return faults
}

/**
 * The records of a compacted topic that every reader must get. Each replica compacts on its own, so
 * an earlier leader may have removed older records that the present one still has.
 */
export function newestOfEachKey(log: readonly ReadRecord[]): ReadRecord[] {
  return [...new Map(log.map((one) => [`${one.partition}:${one.key}`, one])).values()]
}

/** The records in the log that the client has not read. */
export function unread(
  topic: string,
  log: readonly ReadRecord[],
  reader: EverydayClient,
): ReadRecord[] {
  const read = new Map(
    reader.read.filter((one) => one.topic === topic).map((one) => [placeOf(one), one.text]),
  )
  return log.filter((one) => read.get(placeOf(one)) !== one.value.toString())
}

function placeOf({ partition, offset }: { partition: number; offset: number }): string {
  return `${partition}:${offset}`
}
