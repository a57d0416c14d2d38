// The rules, applied to the topics that exist: where a name is stored, and which partitions a
// filter needs. Follows the metadata, and tells its listeners of changes.

import { configOverrides, type MetadataImage } from '@samsa/controller/image'
import { mqttTopic } from '@samsa/controller/topic-names'
import { matches } from '@samsa/proto/mqtt/names'
import { overlaps, parseRules, type Rule, rulesConfig } from '@samsa/proto/mqtt/rules'
import { partitionOfKey } from '@samsa/proto/record/murmur2'
import { parseValue } from '../../../config/value.ts'
import type { TopicIdPartition } from '../../../peer/gateway/leader.ts'
import { sourceId } from './source-id.ts'
import type { SourceId } from './types.ts'

export interface Source {
  readonly id: SourceId
  readonly topic: string
  readonly place: TopicIdPartition
}

export const defaultRule: Rule = { filter: '#', topic: mqttTopic, levels: [] }

export class Routes {
  /** Of the metadata in which the last change was seen. */
  changedAtOffset = -1
  readonly #listeners = new Set<() => void>()
  #text = ''
  #rules: readonly Rule[] = []
  /** Empty for a topic that does not exist. */
  #byTopic = new Map<string, readonly Source[]>()
  #byId = new Map<SourceId, Source>()
  #version = ''
  #restores = 0

  update(image: MetadataImage): void {
    const text = configOverrides(image, 'broker', '').get(rulesConfig) ?? ''
    if (text !== this.#text) {
      // In the form in which it was checked.
      this.#rules = parseRules(String(parseValue(rulesConfig, 'list', text)))
      this.#text = text
    }
    const topics = [...this.#rules, defaultRule].map(({ topic }) => {
      const found = image.topicsByName.get(topic)
      return { topic, topicId: found?.id ?? '', length: found?.partitions.length ?? 0 }
    })
    const version = JSON.stringify([text, topics])
    if (version === this.#version) return
    this.#version = version
    this.changedAtOffset = image.offset
    this.#restores = image.backup.formerClusters.length
    this.#byTopic = new Map()
    for (const { topic, topicId, length } of topics) {
      const sources = Array.from({ length }, (_, partition) => {
        const place = { topicId, partition }
        return { id: this.idOf(place), topic, place }
      })
      this.#byTopic.set(topic, sources)
    }
    this.#byId = new Map([...this.#byTopic.values()].flat().map((source) => [source.id, source]))
    for (const listener of this.#listeners) listener()
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  idOf(place: TopicIdPartition): SourceId {
    return sourceId(place, this.#restores)
  }

  /** For the node's log. */
  describe(id: SourceId): object {
    const source = this.source(id)
    return { topic: source?.topic, partition: source?.place.partition }
  }

  get sourceCount(): number {
    return this.#byId.size
  }

  source(id: SourceId): Source | undefined {
    return this.#byId.get(id)
  }

  sourcesOf(topic: string): readonly Source[] {
    return this.#byTopic.get(topic) ?? []
  }

  /** Those that can have messages for the filter; by default all. */
  topics(filter?: string): string[] {
    if (filter === undefined) return [...this.#byTopic.keys()]
    const rules = this.#rules.filter(
      (rule) => overlaps(filter, rule.filter) || matches(filter, rule.topic),
    )
    return [...new Set([...rules, defaultRule].map(({ topic }) => topic))]
  }

  ruleOf(name: string): Rule {
    for (const rule of this.#rules) if (matches(rule.filter, name)) return rule
    return defaultRule
  }

  /** Undefined if the name's topic does not exist. */
  sourceOf(name: string): Source | undefined {
    const { topic, levels } = this.ruleOf(name)
    const sources = this.sourcesOf(topic)
    if (sources.length <= 1) return sources[0]
    const parts = levels.length === 0 ? null : name.split('/')
    const key = parts === null ? name : levels.map((level) => parts[level - 1] ?? '').join('/')
    return sources[partitionOfKey(Buffer.from(key), sources.length)]
  }

  /** Of the rules that lead to the topic. The default topic needs none: it has all names. */
  filtersOf(topic: string): string[] {
    const rules = topic === mqttTopic ? [] : this.#rules.filter((rule) => rule.topic === topic)
    return [...new Set(rules.map(({ filter }) => filter))]
  }
}
