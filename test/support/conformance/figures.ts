// Suites always print the times and memory they measure, but assert on them only with
// SAMSA_TEST_FIGURES=check, because they are unreliable on a busy machine.

import { expect } from 'vitest'
import { figuresAreJudged } from './target.ts'

/** `what`: the figure with its unit, as in "MiB in the attack". */
export function expectFigure(value: number, max: number, what: string): void {
  if (figuresAreJudged()) expect(value, what).toBeLessThanOrEqual(max)
}
