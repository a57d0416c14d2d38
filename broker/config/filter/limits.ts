// Limits that keep the cost of a filter per record low.

export const filterLengthMax = 4096

/** Nesting depth of parentheses and `not`. */
export const filterDepthMax = 32
