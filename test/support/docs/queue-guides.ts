// The guides on work queues, in reading order. Each continues with the queue of the first.

export const queueGuides = ['work-queues', 'queue-retries', 'queue-delivery'].map(
  (name) => `docs/guides/${name}.md`,
)
