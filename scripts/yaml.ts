// Writes plain data as YAML, as a person would lay it out: enough for what is generated here.

const plain = /^[A-Za-z][A-Za-z0-9._/-]*$/
/** Words that YAML parsers do not read as strings. */
const special = /^(?:true|false|null|yes|no|on|off|y|n)$/i

export function yaml(value: unknown): string {
  return `${block(value, '').replace(/^\n/, '')}\n`
}

/** The text after a key or dash: a scalar on the same line, or indented lines below. */
function block(value: unknown, indent: string): string {
  if (Array.isArray(value)) {
    if (value.length === 0) return ' []'
    return value.map((item) => `\n${indent}- ${listItem(item, indent)}`).join('')
  }
  if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value)
    if (entries.length === 0) return ' {}'
    return entries
      .map(([key, field]) => `\n${indent}${scalar(key)}:${block(field, `${indent}  `)}`)
      .join('')
  }
  return ` ${scalar(value)}`
}

function listItem(value: unknown, indent: string): string {
  return block(value, `${indent}  `).trimStart()
}

function scalar(value: unknown): string {
  if (typeof value !== 'string') return JSON.stringify(value)
  return plain.test(value) && !special.test(value) ? value : JSON.stringify(value)
}
