// The path that a console is hosted under, and the paths of its clusters. Pure.

/** With one of these as its prefix, a request would not show whether a proxy has stripped it. */
const ownFolders = [
  'access',
  'api',
  'backup',
  'clusters',
  'connections',
  'connectors',
  'exchanges',
  'groups',
  'log-in',
  'mirrors',
  'mqtt',
  'nodes',
  'partitions',
  'queues',
  'schemas',
  'topics',
  'transactions',
]
/** These hold only files, so a longer prefix that begins with one is not ambiguous. */
const fileFolders = ['app', 'fonts', 'lib']

/** '/samsa' for https://tools.example.com/samsa/, and '' for the root. */
export function pathPrefixOf(url: URL): string {
  return url.pathname.replace(/\/$/, '')
}

/** Why the console cannot be hosted under a prefix; null if it can. */
export function prefixProblem(prefix: string): string | null {
  // The prefix is written into HTML and cookies as it is.
  if (!/^(\/[\w~-][\w.~-]*)*$/.test(prefix)) {
    return 'its path may have only letters, digits and the characters - _ . ~'
  }
  const [, first = '', second] = prefix.split('/')
  const isOwn = ownFolders.includes(first) || (fileFolders.includes(first) && second === undefined)
  return isOwn ? `the console uses the path /${first} itself, so choose another` : null
}

/** Whether a name can stand unescaped in a path and in the name of a cookie. */
export function isClusterName(name: string): boolean {
  return /^\w[\w.-]{0,62}$/.test(name)
}

export function clusterPath(name: string): string {
  return `/clusters/${name}`
}
