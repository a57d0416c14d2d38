// Breaks text into lines at its spaces. Pure.

/** `hanging`: the indent of all lines but the first. A word longer than `width` is not broken. */
export function wrap(text: string, width: number, hanging = ''): string[] {
  const lines: string[] = []
  let line = ''
  for (const word of text.split(' ')) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line)
      line = hanging + word
    } else {
      line = line === '' ? word : `${line} ${word}`
    }
  }
  return [...lines, line]
}
