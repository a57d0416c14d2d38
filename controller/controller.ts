// The controller's interface for the rest of the node. A request resolves once its records are
// committed and applied, so the caller finds them in image(). A controller that is not active
// rejects with a ControllerError NOT_CONTROLLER. The requests are declared in methods.ts.

import type { MetadataDelta, MetadataImage } from './image.ts'
import type { ControllerMethods } from './methods.ts'

/**
 * Called in log order after each committed batch, loaded snapshot and change of the quorum's
 * leader, when image() already includes it. Must not throw.
 */
export type MetadataListener = (image: MetadataImage, delta: MetadataDelta) => void

export interface Controller extends ControllerMethods {
  /**
   * Reads the metadata log. In a quorum of several voters this may resolve before a leader is
   * elected, and before this node has applied everything committed.
   */
  start(): Promise<void>
  close(): Promise<void>

  image(): MetadataImage
  /**
   * Calls the listener for changes from now on; image() has the current state. Returns a function
   * that unsubscribes.
   */
  subscribe(listener: MetadataListener): () => void
}
