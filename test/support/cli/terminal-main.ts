// Runs `samsa` as if its output were a terminal, which Node cannot open for a child.

process.stdout.isTTY = true
process.stderr.isTTY = true
await import('../../../cli/main.ts')
