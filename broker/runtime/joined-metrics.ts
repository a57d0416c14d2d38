// Joins the metrics of a node's brokers into one page of Prometheus text. Pure.

/** The format wants all samples of a metric together, under one HELP and one TYPE. */
export function joinedMetrics(pages: Iterable<readonly [brokerId: number, text: string]>): string {
  const families = new Map<string, { comments: Map<string, string>; samples: string[] }>()
  for (const [brokerId, text] of pages) {
    const label = `broker="${brokerId}"`
    const familyOf = (name: string) =>
      families.getOrInsertComputed(name, () => ({ comments: new Map(), samples: [] }))
    let family = familyOf('')
    for (const line of text.split('\n')) {
      const [, kind, name] = /^# (HELP|TYPE) (\S+)/.exec(line) ?? []
      if (kind !== undefined && name !== undefined) {
        family = familyOf(name)
        family.comments.set(kind, line)
      } else if (/^[^#]/.test(line)) {
        const labelled = (end: string) => (end === ' ' ? `{${label}} ` : `{${label},`)
        family.samples.push(line.replace(/[{ ]/, labelled))
      }
    }
  }
  const lines = [...families.values()].flatMap((one) => [...one.comments.values(), ...one.samples])
  return `${lines.join('\n')}\n`
}
