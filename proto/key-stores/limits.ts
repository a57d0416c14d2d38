// Limits of a JKS or PKCS12 store.

/** Java's own store of all public authorities has 0.2 MB. */
export const storeBytesMax = 4 * 1024 * 1024
/** Of all key derivations of a store together; keytool asks for 350,000 at most. */
export const iterationsMax = 20_000_000
/** The chain of a PKCS12 store is searched among its certificates. */
export const chainLengthMax = 16
