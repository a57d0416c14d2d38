// Formats counts for messages.

/** Formats a count with its noun: '1 topic', '5 topics'. */
export function counted(count: number, what: string): string {
  return `${formatCount(count)} ${what}${count === 1 ? '' : 's'}`
}

export function formatCount(count: number): string {
  return count.toLocaleString('en-US')
}
