// Finds the file that a thread runs: in the source, worker.ts beside the file that starts the
// thread; in a build, a file with the thread's name.

/** `handleUrl` is the import.meta.url of the file that starts the thread. */
export function threadEntry(handleUrl: string, name: string): URL {
  return new URL(handleUrl.endsWith('.ts') ? './worker.ts' : `./${name}.js`, handleUrl)
}
