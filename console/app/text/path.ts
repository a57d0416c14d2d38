// Splits the path of a URL into its names. Pure.

/** A part that is not validly percent-encoded, such as '100%', is taken as it is written. */
export function partsOf(pathname: string): string[] {
  return pathname
    .split('/')
    .filter((part) => part !== '')
    .map((part) => {
      try {
        return decodeURIComponent(part)
      } catch {
        return part
      }
    })
}
