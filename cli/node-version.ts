// Checks the Node version. Imports nothing, and uses only features of old Nodes.

const majorMin = 22
const minorMin = 19

/** Returns an error message for a Node that is too old; undefined for a supported one. */
export function checkNode(nodeVersion: string, programUrl = ''): string | undefined {
  const [major = 0, minor = 0] = nodeVersion.split('.').map(Number)
  if (major > majorMin || (major === majorMin && minor >= minorMin)) return undefined
  return (
    `Node ${nodeVersion} is too old: ${majorMin}.${minorMin} or newer is needed. ` +
    (programUrl.includes('/node_modules/')
      ? 'Install it from https://nodejs.org, or as your version manager does (nvm install 24).'
      : "Install Node 24. On Linux with glibc, 'npm ci' (without --ignore-scripts) brings one " +
        "for 'npm start' and 'npm run samsa'.")
  )
}
