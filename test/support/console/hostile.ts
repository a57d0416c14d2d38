// Text that would run a script, break a URL or reverse a line if a page did not escape it.

export const markup =
  '<script>alert("script")</script><img src=x onerror="alert(\'image\')"><b id=injected>'

/** Mostly letters: the list of records shows a text with more control characters as hex. */
export const controls = {
  text: 'null \u0000 red \u001b[31m backwards \u202e end',
  shown: 'null ⟨00⟩ red ⟨1B⟩[31m backwards ⟨202E⟩ end',
}

/** A name for a group, client, user or transactional id, and how the pages display it. */
export function hostile(what: string): { readonly text: string; readonly shown: string } {
  const begin = `${what} <img src=x onerror=alert(1)>/../?a=1&b#%2F"'`
  return { text: `${begin}\u001b\u202e.js`, shown: `${begin}⟨1B⟩⟨202E⟩.js` }
}

/** Selector for the elements that these texts would create if not escaped. */
export const injected = 'script:not([src]), img[onerror], #injected'
