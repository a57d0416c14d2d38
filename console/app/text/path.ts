// Converts between names and the path of a URL. Browsers remove the parts '.' and '..', even if
// they are percent-encoded, so a name of only dots gets two more. Pure.

export function pathOf(names: readonly (string | number)[]): string {
  return `/${names.map((name) => encodeURIComponent(name).replace(/^\.+$/, '$&..')).join('/')}`
}

/** A part that is not validly percent-encoded, such as '100%', is taken as it is written. */
export function partsOf(pathname: string): string[] {
  return pathname
    .split('/')
    .filter((part) => part !== '')
    .map((part) => {
      try {
        return decodeURIComponent(part.replace(/^\.\.(\.+)$/, '$1'))
      } catch {
        return part
      }
    })
}
