// The verbs of the question "Can billing read the topic orders?", and Kafka's operations for them.

export const verbs: ReadonlyMap<string, string> = new Map([
  ['read', 'Read'],
  ['write', 'Write'],
  ['create', 'Create'],
  ['delete', 'Delete'],
  ['alter', 'Alter'],
  ['configure', 'AlterConfigs'],
  ['describe', 'Describe'],
])

export function verbOf(operation: string): string | undefined {
  return [...verbs].find(([, one]) => one === operation)?.[0]
}
