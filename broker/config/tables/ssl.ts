// Broker configs: TLS. Most configs without effect here belong to Java.

import { listOf, oneOf } from '../checks.ts'
import { type ConfigDefinition, className, flag, list, password, string } from '../definition.ts'

export const sslConfigs: readonly ConfigDefinition[] = [
  string('ssl.protocol', 'TLSv1.3', 'medium', {
    dynamic: 'per-broker',
    accepted: "Protocol of Java's SSLContext.",
  }),
  string('ssl.provider', null, 'medium', {
    dynamic: 'per-broker',
    accepted: 'Java security provider.',
  }),
  list('ssl.enabled.protocols', ['TLSv1.2', 'TLSv1.3'], 'medium', {
    check: listOf({ empty: 'allowed' }),
    dynamic: 'per-broker',
    effective: 'Allowed TLS versions: TLSv1.2 and TLSv1.3. Older versions are ignored.',
  }),
  list('ssl.cipher.suites', [], 'medium', {
    check: listOf({ empty: 'allowed' }),
    dynamic: 'per-broker',
    effective:
      'Allowed cipher suites, by their Java names. When empty, the defaults of Node.js apply.',
  }),
  string('ssl.client.auth', 'none', 'medium', {
    check: oneOf('required', 'requested', 'none'),
    dynamic: 'per-broker',
    effective:
      'Whether a client must present a certificate. A SASL_SSL listener uses only its ' +
      'per-listener setting.',
  }),
  string('ssl.keystore.location', null, 'medium', {
    dynamic: 'per-broker',
    effective: "Key store file with the broker's key and certificates. Reloaded when it changes.",
  }),
  password('ssl.keystore.password', null, 'medium', {
    dynamic: 'per-broker',
    effective: 'Password of a JKS or PKCS12 key store.',
  }),
  string('ssl.keystore.type', 'JKS', 'medium', {
    dynamic: 'per-broker',
    effective:
      'Format of the key store: JKS, PKCS12 or PEM. Samsa detects the actual format from the ' +
      'content.',
  }),
  password('ssl.keystore.key', null, 'medium', {
    dynamic: 'per-broker',
    effective: "The broker's private key as PEM text, instead of a key store file.",
  }),
  password('ssl.keystore.certificate.chain', null, 'medium', {
    dynamic: 'per-broker',
    effective: "The broker's certificate chain as PEM text, instead of a key store file.",
  }),
  password('ssl.key.password', null, 'medium', {
    dynamic: 'per-broker',
    effective:
      "Password of the broker's private key, if it differs from the password of the key store.",
  }),
  string('ssl.truststore.location', null, 'medium', {
    dynamic: 'per-broker',
    effective: 'Trust store file with the trusted certificates. Reloaded when it changes.',
  }),
  password('ssl.truststore.password', null, 'medium', {
    dynamic: 'per-broker',
    effective: 'Password of a JKS or PKCS12 trust store.',
  }),
  string('ssl.truststore.type', 'JKS', 'medium', {
    dynamic: 'per-broker',
    effective:
      'Format of the trust store: JKS, PKCS12 or PEM. Samsa detects the actual format from the ' +
      'content.',
  }),
  password('ssl.truststore.certificates', null, 'medium', {
    dynamic: 'per-broker',
    effective: 'The trusted certificates as PEM text, instead of a trust store file.',
  }),
  string('ssl.keymanager.algorithm', 'SunX509', 'medium', {
    dynamic: 'per-broker',
    accepted: 'Algorithm of the key manager.',
  }),
  string('ssl.trustmanager.algorithm', 'PKIX', 'medium', {
    dynamic: 'per-broker',
    accepted: 'Algorithm of the trust manager.',
  }),
  string('ssl.endpoint.identification.algorithm', 'https', 'low', {
    dynamic: 'per-broker',
    accepted: "How the server's name is checked against its certificate.",
  }),
  string('ssl.secure.random.implementation', null, 'low', {
    dynamic: 'per-broker',
    accepted: 'Random number generator.',
  }),
  className('ssl.engine.factory.class', null, 'low', {
    dynamic: 'per-broker',
    accepted: 'Java class that makes TLS engines.',
  }),
  string('ssl.principal.mapping.rules', 'DEFAULT', 'low', {
    effective: "Rules that turn a certificate's name into a user.",
  }),
  flag('ssl.allow.dn.changes', false, 'low', {
    accepted: 'Whether a new key may have another distinguished name.',
  }),
  flag('ssl.allow.san.changes', false, 'low', {
    accepted: 'Whether a new key may have other alternative names.',
  }),
  string('security.providers', null, 'low', {
    accepted: 'Java classes that register security providers.',
  }),
]
