// Topic names and filters (section 4.7 of both standards).

import { levelsMax, stringBytesMax } from './limits.ts'

const sharePrefix = '$share/'
const wildcard = /[+#]/
const misplacedWildcard = /[^/][+#]|\+[^/]|#./s
/** A receiver may close the connection for these, so one publisher could drive subscribers away. */
const disallowed = /[\p{Control}\p{Surrogate}\p{Noncharacter_Code_Point}]/u

/** Whether a packet may contain it. */
export function isValidString(text: string): boolean {
  const fits = 3 * text.length <= stringBytesMax || Buffer.byteLength(text) <= stringBytesMax
  return fits && !disallowed.test(text)
}

export function isValidName(name: string): boolean {
  return hasValidLevels(name) && !wildcard.test(name)
}

/** Also for `$share/NAME/FILTER`. */
export function isValidFilter(filter: string): boolean {
  if (!hasValidLevels(filter) || misplacedWildcard.test(filter)) return false
  const shared = sharedOf(filter)
  return shared === null || (isValidName(shared.shareName) && shared.filter !== '')
}

function hasValidLevels(text: string): boolean {
  if (text === '' || !isValidString(text)) return false
  return text.length < levelsMax || text.split('/', levelsMax + 1).length <= levelsMax
}

/** Null unless it is the filter of a shared subscription. */
export function sharedOf(filter: string): { shareName: string; filter: string } | null {
  if (!filter.startsWith(sharePrefix)) return null
  const [, shareName = '', ...levels] = filter.split('/')
  return { shareName, filter: levels.join('/') }
}

/** For a valid filter without `$share`. Allocates nothing. */
export function matches(filter: string, name: string): boolean {
  if (name[0] === '$' && filter[0] !== '$') return false
  let at = 0
  for (let index = 0; index < filter.length; index++) {
    const char = filter[index]
    if (char === '#') return true
    if (char === '+') while (at < name.length && name[at] !== '/') at++
    else if (at === name.length) return filter[index + 1] === '#'
    else if (char !== name[at++]) return false
  }
  return at === name.length
}
