// Limits of the input of `samsa kube convert`, for all files together.

/** kubectl exports some 2 KiB for a topic, and 15 KiB for a user with a certificate. */
export const inputBytesMax = 128 * 1024 * 1024
/** With YAML's aliases written out: a few lines of them can stand for billions of values. */
export const valuesMax = 5_000_000
export const depthMax = 100
