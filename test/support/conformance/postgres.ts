// Finds PostgreSQL's programs, which Debian does not put on the PATH.

import { existsSync, globSync } from 'node:fs'
import { delimiter, join } from 'node:path'

const programs = ['initdb', 'postgres', 'psql']

export function postgresBinDir(): string | undefined {
  const dirs = [
    ...(process.env.PATH ?? '').split(delimiter),
    ...globSync('/usr/lib/postgresql/*/bin'),
  ]
  return dirs.find((dir) => programs.every((program) => existsSync(join(dir, program))))
}
