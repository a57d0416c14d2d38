// Shrinks a failing input while it still fails: removes halves, quarters and so on, then zeroes
// bytes. Bounded by tries and time.

const triesMax = 3_000
const timeMaxMs = 20_000

/** The smallest input found that `breaks`; the original if it does not fail on its own. */
export async function minimize(
  input: Buffer,
  breaks: (input: Buffer) => Promise<boolean>,
): Promise<Buffer> {
  const endMs = performance.now() + timeMaxMs
  let tries = 0
  const attempts: Attempts = {
    get areOver() {
      return tries >= triesMax || performance.now() > endMs
    },
    stillBreaks(candidate) {
      tries++
      return breaks(candidate)
    },
  }
  if (!(await breaks(input))) return input
  const shorter = await leaveOut(input, attempts)
  return clearBytes(shorter, attempts)
}

interface Attempts {
  /** Check before building the next candidate: building all for a 1 MiB input takes minutes. */
  readonly areOver: boolean
  stillBreaks(candidate: Buffer): Promise<boolean>
}

async function leaveOut(input: Buffer, attempts: Attempts): Promise<Buffer> {
  let smallest = input
  let size = Math.ceil(smallest.length / 2)
  while (size >= 1) {
    let start = 0
    while (start < smallest.length) {
      if (attempts.areOver) return smallest
      const without = Buffer.concat([smallest.subarray(0, start), smallest.subarray(start + size)])
      if (await attempts.stillBreaks(without)) smallest = without
      else start += size
    }
    if (size === 1) break
    size = Math.ceil(size / 2)
  }
  return smallest
}

async function clearBytes(input: Buffer, attempts: Attempts): Promise<Buffer> {
  let clearest = input
  for (let at = 0; at < clearest.length && !attempts.areOver; at++) {
    if (clearest[at] === 0) continue
    const cleared = Buffer.from(clearest)
    cleared[at] = 0
    if (await attempts.stillBreaks(cleared)) clearest = cleared
  }
  return clearest
}
