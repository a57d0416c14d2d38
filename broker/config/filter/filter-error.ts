// A syntax error in a filter, with its position.

export class FilterError extends Error {
  constructor(what: string, column: number) {
    super(`${what} at character ${column}`)
  }
}
