// The names, ids and partition counts of all topics, for groups. Immutable; led-groups.ts passes
// the current view with each event.

export interface TopicView {
  readonly id: string
  readonly name: string
  readonly partitionCount: number
}

export interface TopicsView {
  /** Increases with every topic that is created, deleted or extended. */
  readonly version: number
  /** The version that last added a topic; patterns that were matched before may have missed it. */
  readonly createdVersion: number
  byName(name: string): TopicView | undefined
  byId(id: string): TopicView | undefined
  names(): Iterable<string>
}

export const noTopics: TopicsView = {
  version: 0,
  createdVersion: 0,
  byName: () => undefined,
  byId: () => undefined,
  names: () => [],
}
