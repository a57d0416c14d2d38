// The seed of property tests, and of the simulations' runs beside their fixed seeds. It is new in each
// run, so that everyday runs find new faults. SAMSA_TEST_SEED sets it: to repeat a run, and in CI,
// whose result must depend on the change alone.

import { configureGlobal } from 'fast-check'

const given = process.env['SAMSA_TEST_SEED']
export const freshSeed = given ? Number(given) : Math.floor(Math.random() * 1_000_000_000)

configureGlobal({ seed: freshSeed })
