// A syntax error in a filter, with its position.

export class FilterError extends Error {
  constructor(what: string, place: number) {
    super(`${what} at character ${place}`)
  }
}
