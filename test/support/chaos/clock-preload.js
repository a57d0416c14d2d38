// Preloaded into a node under test: shifts its wall clock by the milliseconds in CHAOS_CLOCK_FILE.
// Monotonic time is unaffected, as when a real clock is set.

import { readFileSync } from 'node:fs'

const file = process.env.CHAOS_CLOCK_FILE
const pollMs = 100
const realNow = Date.now
const RealDate = Date
let offsetMs = 0

globalThis.Date = class Date extends RealDate {
  constructor(...args) {
    if (args.length === 0) super(realNow() + offsetMs)
    else super(...args)
  }
  static now() {
    return realNow() + offsetMs
  }
}

function read() {
  try {
    offsetMs = Number(readFileSync(file, 'utf8')) || 0
  } catch {
    offsetMs = 0
  }
}
if (file !== undefined) setInterval(read, pollMs).unref()
