// Key stores and trust stores in PKCS #12 (RFC 7292), for Java: AES-256 for keys and HMAC-SHA-256
// for the file, as keytool writes them. A store is made anew only if its content has changed.

import { createHash, createHmac, createPrivateKey, randomBytes, X509Certificate } from 'node:crypto'
import { ContentInfo } from '@peculiar/asn1-cms'
import {
  AuthenticatedSafe,
  CertBag,
  id_certBag,
  id_pkcs8ShroudedKeyBag,
  id_x509Certificate,
  MacData,
  PFX,
  PKCS12Attribute,
  SafeBag,
  SafeContents,
} from '@peculiar/asn1-pfx'
import {
  AsnBmpStringConverter,
  AsnConvert,
  AsnObjectIdentifierConverter,
  OctetString,
} from '@peculiar/asn1-schema'
import type { KeyPair } from '@samsa/proto/key-stores/issue'
import type { SecretData } from './authority.ts'
import { splitBundle } from './read.ts'

const ids = {
  data: '1.2.840.113549.1.7.1',
  friendlyName: '1.2.840.113549.1.9.20',
  localKeyId: '1.2.840.113549.1.9.21',
  sha256: '2.16.840.1.101.3.4.2.1',
  /** Java ignores a certificate that has neither a key nor this attribute. */
  trustedKeyUsage: '2.16.840.1.113894.746875.1.1',
  anyUsage: '2.5.29.37.0',
} as const

/** OpenSSL's default; more would not help, because the passwords have 192 random bits. */
const iterations = 2_048
/** Java refuses passwords that are not printable ASCII. */
const usablePassword = /^[ -~]{1,256}$/

/** `ca.p12` and `ca.password` for a Secret that has `present` now. Both are in base64. */
export function trustStoreFiles(bundle: string, present: SecretData = {}): SecretData {
  return storeFiles('ca', bundle, present, () =>
    splitBundle(bundle).map((pem, index) =>
      certificateBag(pem, [
        aliasOf(index === 0 ? 'ca' : `ca-${index}`),
        attribute(ids.trustedKeyUsage, AsnObjectIdentifierConverter.toASN(ids.anyUsage).toBER()),
      ]),
    ),
  )
}

/** Likewise `user.p12` and `user.password`, which also opens the key. */
export function keyStoreFiles(alias: string, pair: KeyPair, present: SecretData = {}): SecretData {
  return storeFiles('user', pair.certificate, present, (passphrase) => {
    const keyId = attribute(ids.localKeyId, octets(sha256(pair.certificate)))
    const bagAttributes = [aliasOf(alias), keyId]
    const how = { type: 'pkcs8', format: 'der', cipher: 'aes-256-cbc', passphrase } as const
    const bagValue = arrayBufferOf(createPrivateKey(pair.key).export(how))
    return [
      new SafeBag({ bagId: id_pkcs8ShroudedKeyBag, bagValue, bagAttributes }),
      certificateBag(pair.certificate, bagAttributes),
    ]
  })
}

/** The password stays, because applications may have it in their configuration. */
function storeFiles(
  name: string,
  certificates: string,
  present: SecretData,
  bagsFor: (password: string) => SafeBag[],
): SecretData {
  const [storeKey, passwordKey] = [`${name}.p12`, `${name}.password`]
  const had = Buffer.from(present[passwordKey] ?? '', 'base64').toString()
  const password = usablePassword.test(had) ? had : randomBytes(24).toString('base64url')
  // With this salt, the MAC tells whether a store is intact and has these certificates.
  const salt = sha256(certificates)
  let store: Buffer = Buffer.from(present[storeKey] ?? '', 'base64')
  const content = contentOf(store)
  if (content === null || !sealed(content, password, salt).equals(store)) {
    const bags = dataOf(AsnConvert.serialize(new SafeContents(bagsFor(password))))
    store = sealed(AsnConvert.serialize(new AuthenticatedSafe([bags])), password, salt)
  }
  return {
    [storeKey]: store.toString('base64'),
    [passwordKey]: Buffer.from(password).toString('base64'),
  }
}

/** Null if it is no store: people edit Secrets. */
function contentOf(store: Buffer): ArrayBuffer | null {
  try {
    return AsnConvert.parse(AsnConvert.parse(store, PFX).authSafe.content, OctetString).buffer
  } catch {
    return null
  }
}

function sealed(content: ArrayBuffer, password: string, salt: Buffer): Buffer {
  const mac = createHmac('sha256', macKey(password, salt)).update(new Uint8Array(content)).digest()
  const macData = new MacData()
  macData.mac.digestAlgorithm.algorithm = ids.sha256
  macData.mac.digestAlgorithm.parameters = null
  macData.mac.digest = new OctetString(mac)
  macData.macSalt = new OctetString(salt)
  macData.iterations = iterations
  return Buffer.from(AsnConvert.serialize(new PFX({ authSafe: dataOf(content), macData })))
}

/** RFC 7292, appendix B.2, for a key as long as the hash. node:crypto does not offer it. */
function macKey(password: string, salt: Buffer): Buffer {
  const blockBytes = 64
  const forMac = Buffer.alloc(blockBytes, 3)
  const filled = (bytes: Buffer) =>
    Buffer.alloc(Math.ceil(bytes.length / blockBytes) * blockBytes, bytes)
  const wide = Buffer.from(`${password}\0`, 'utf16le').swap16()
  let key: Buffer = Buffer.concat([forMac, filled(salt), filled(wide)])
  for (let round = 0; round < iterations; round++) key = sha256(key)
  return key
}

function certificateBag(pem: string, bagAttributes: PKCS12Attribute[]): SafeBag {
  const certValue = octets(new X509Certificate(pem).raw)
  const bagValue = AsnConvert.serialize(new CertBag({ certId: id_x509Certificate, certValue }))
  return new SafeBag({ bagId: id_certBag, bagValue, bagAttributes })
}

function attribute(attrId: string, value: ArrayBuffer): PKCS12Attribute {
  // Its constructor ignores the argument.
  return Object.assign(new PKCS12Attribute(), { attrId, attrValues: [value] })
}

const aliasOf = (alias: string) =>
  attribute(ids.friendlyName, AsnBmpStringConverter.toASN(alias).toBER())
const dataOf = (bytes: ArrayBuffer) =>
  new ContentInfo({ contentType: ids.data, content: octets(bytes) })
const octets = (bytes: ArrayBuffer | Buffer) => AsnConvert.serialize(new OctetString(bytes))
const arrayBufferOf = (bytes: Buffer) => Uint8Array.from(bytes).buffer
const sha256 = (data: string | Buffer) => createHash('sha256').update(data).digest()
