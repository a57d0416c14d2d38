// Subjects, versions and references, as in Confluent's JSON. `:.staging:orders` is a subject of the
// context `.staging`, whose prefix is `:.staging:`. That of the default context is empty. Pure.

export interface SubjectVersion {
  /** As everywhere, it may name a context: `:.staging:orders-value`. */
  readonly subject: string
  readonly version: number
}

export interface Reference extends SubjectVersion {
  readonly name: string
}

/** The schemas that one schema needs, also through others. */
export const referencesMax = 1000

/** By Confluent's TopicNameStrategy and TopicRecordNameStrategy; the name has no context. */
export function topicOfSubject(name: string): string | undefined {
  return /^([\w.-]{1,249})-(?:key|value|(?:\w+\.)*[A-Z]\w*)$/.exec(name)?.[1]
}

export function prefixOf(subject: string): string {
  return subject.startsWith(':.') ? subject.slice(0, subject.indexOf(':', 1) + 1) : ''
}

/** The stored form of a name. One without a context is in that of the subject `beside`. */
export function qualified(name = '', beside = ''): string {
  if (!name.startsWith(':.')) return prefixOf(beside) + name
  return (name.includes(':', 1) ? name : `${name}:`).replace(/^(:\.:)+/, '')
}
