// Colours output, only on a terminal that supports colours and if NO_COLOR is not set
// (https://no-color.org). Colour alone never carries information.

import { styleText } from 'node:util'
import type { Io } from '../command/io.ts'

export type Tone = 'good' | 'warn' | 'bad' | 'quiet'

const styles = { good: 'green', warn: 'yellow', bad: 'red', quiet: 'dim' } as const

export type Paint = (tone: Tone, text: string) => string

const plain: Paint = (_, text) => text
const coloured: Paint = (tone, text) => styleText(styles[tone], text, { validateStream: false })

export function paintFor({
  stdoutIsTerminal,
  env = {},
}: Pick<Io, 'stdoutIsTerminal' | 'env'>): Paint {
  const isRequested = (env.NO_COLOR ?? '') === '' && env.TERM !== 'dumb'
  return stdoutIsTerminal === true && isRequested ? coloured : plain
}
