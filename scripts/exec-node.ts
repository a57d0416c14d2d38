// Replaces this process with another Node program. The process id stays, so signals and the exit
// code need no forwarding, and no parent waits in memory.

export function execNode(args: readonly string[], env: NodeJS.ProcessEnv): never {
  if (process.execve === undefined) throw new Error('this script needs Linux or macOS')
  return process.execve(process.execPath, [process.execPath, ...args], env)
}
