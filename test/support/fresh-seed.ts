// The seed for property tests and for the simulations' fresh runs. It differs in each run, so that
// everyday runs find new bugs. SAMSA_TEST_SEED fixes it: to repeat a run, and in CI, whose result
// must depend only on the change.

import { configureGlobal } from 'fast-check'

const given = process.env['SAMSA_TEST_SEED']
export const freshSeed = given ? Number(given) : Math.floor(Math.random() * 1_000_000_000)

configureGlobal({ seed: freshSeed })
