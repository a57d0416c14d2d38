// The settings of a client's properties file that only `samsa console` reads.

const trustStoreKeys = ['type', 'location', 'password', 'certificates']

export const consoleKeys: readonly string[] = [
  'oidc.issuer.url',
  'oidc.client.id',
  'oidc.client.secret',
  'oidc.scope',
  'oidc.parameters',
  'oidc.user.claim',
  ...trustStoreKeys.map((key) => `oidc.ssl.truststore.${key}`),
  'connect.url',
  'connect.basic.auth.user.info',
  ...trustStoreKeys.map((key) => `connect.ssl.truststore.${key}`),
]
