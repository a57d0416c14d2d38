// What a configuration may refer to on the node's machine. The CLI provides it.

export interface Machine {
  readonly env: Readonly<Record<string, string | undefined>>
  /** Throws a ConfigError that names the file and the reason. */
  read(path: string, format?: 'text' | 'properties'): string
  exists(path: string): boolean
  /** Whether a volume is mounted at this directory. */
  isMount(path: string): boolean
}

/** A file that holds one value. As in a shell, the line ends after it are no part of it. */
export function readValue(machine: Machine, path: string): string {
  const lines = machine.read(path).split('\n')
  return lines.slice(0, lines.findLastIndex((line) => line !== '') + 1).join('\n')
}
