// The names of tables that have outlasted their topics.

/** What the table of a deleted topic is called once another topic has its name. */
export function setAsideName({ name, id }: { readonly name: string; readonly id: string }): string {
  return `${setAsidePrefix(name)}${id}`
}

/** Whether the table is that of the topic, or of a deleted topic of that name. */
export function isTableOfName(table: string, topic: string): boolean {
  const prefix = setAsidePrefix(topic)
  return table === topic || (table.startsWith(prefix) && !table.includes('_', prefix.length))
}

const setAsidePrefix = (topic: string) => `_deleted_${topic.slice(0, 200)}_`
