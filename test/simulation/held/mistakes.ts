// Bugs injected into simulated nodes, to verify that the checks detect them.

export const mistakes = [
  'does not wait for the journal',
  'forgets what was under way',
  'trusts its own clock',
  'plans before it has read the log',
  'is a new producer at each attempt',
  'carries what was cancelled meanwhile',
] as const
export type Mistake = (typeof mistakes)[number]
