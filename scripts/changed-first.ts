// The order of test files: those that belong to uncommitted changes run first.

import { relative } from 'node:path'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { filesChangedSince, testsOf } from './tests-of.ts'

export class ChangedFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const pathOf = (file: TestSpecification) => relative(this.ctx.config.root, file.moduleId)
    const first = new Set(testsOf(uncommitted(), sorted.map(pathOf)))
    const rank = (file: TestSpecification) => (first.has(pathOf(file)) ? 0 : 1)
    return sorted.toSorted((a, b) => rank(a) - rank(b))
  }
}

function uncommitted(): string[] {
  try {
    return filesChangedSince('HEAD')
  } catch {
    // Tests also run without git, and in a copy of the source that is no checkout.
    return []
  }
}
