// Checks the Node version. Imports nothing, and uses only features of old Nodes.

const majorMin = 26

/** Returns an error message for a Node that is too old; undefined for a supported one. */
export function checkNode(nodeVersion: string, programUrl = ''): string | undefined {
  if (Number.parseInt(nodeVersion, 10) >= majorMin) return undefined
  return (
    `Node ${nodeVersion} is too old: ${majorMin} or newer is needed. ` +
    (programUrl.includes('/node_modules/')
      ? `Install it from https://nodejs.org, or by a version manager (nvm install ${majorMin}).`
      : "On Linux with glibc, 'npm ci' (without --ignore-scripts) brings one " +
        "for 'npm start' and 'npm run samsa'.")
  )
}
