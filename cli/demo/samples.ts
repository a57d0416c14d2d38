// The demo's schemas, and random records that fit them.

const record = (name: string, fields: readonly object[]) =>
  JSON.stringify({ type: 'record', name, namespace: 'demo', fields })

const orderFields = [
  { name: 'id', type: 'string' },
  { name: 'customer', type: 'string' },
  { name: 'country', type: 'string' },
  { name: 'product', type: 'string' },
  { name: 'total', type: 'double' },
]

/** Avro, from the first version to the latest. */
export const orderSchemas = [
  record('Order', orderFields),
  record('Order', [...orderFields, { name: 'express', type: 'boolean', default: false }]),
]

export const paymentSchemas = [
  record('Payment', [
    { name: 'order', type: 'string' },
    { name: 'method', type: { type: 'enum', name: 'Method', symbols: ['CARD', 'TRANSFER'] } },
    { name: 'amount', type: 'double' },
  ]),
]

const below = (limit: number) => Math.floor(Math.random() * limit)
const oneOf = (...values: readonly string[]) => values[below(values.length)] ?? ''
const product = () => oneOf('lamp', 'desk', 'chair', 'kettle', 'notebook', 'umbrella')

export function sampleOrder(timeMs: number) {
  return {
    id: `order-${timeMs.toString(36)}`,
    customer: `customer-${1 + below(40)}`,
    country: oneOf('DE', 'FR', 'US', 'JP', 'BR'),
    product: product(),
    total: (500 + below(25_000)) / 100,
    express: below(5) === 0,
  }
}

export function samplePayment({ id, total }: ReturnType<typeof sampleOrder>) {
  return { order: id, method: oneOf('CARD', 'CARD', 'TRANSFER'), amount: total }
}

export function sampleClick() {
  return {
    visitor: `visitor-${1 + below(200)}`,
    page: oneOf('/', '/cart', '/search', `/products/${product()}`),
    device: { type: oneOf('phone', 'phone', 'desktop', 'tablet') },
    loadMs: 40 + below(400),
  }
}
