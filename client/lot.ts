// The name under which 0.1.0 exported FlushBarrier.

import { FlushBarrier } from './flush-barrier.ts'

/** @deprecated Use FlushBarrier of flush-barrier.ts. */
export class Lot extends FlushBarrier {}
