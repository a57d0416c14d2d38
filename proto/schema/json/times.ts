// Reads the formats `date` and `date-time` (RFC 3339), with the spellings that ajv takes. Pure.

const dayMs = 86_400_000
const dateTime =
  /^(.{10})[t\s]([01]\d|2[0-3]):([0-5]\d):([0-5]\d|60)(?:\.(\d+))?(?:z|([+-])(\d\d)(?::?(\d\d))?)$/i

/** Since 1970. Undefined for other text. */
export function daysOf(text: string): number | undefined {
  if (!/^\d{4}-\d\d-\d\d$/.test(text)) return undefined
  const date = new Date(text)
  // Date takes 30 February for a day in March.
  return date.getUTCDate() === Number(text.slice(8)) ? date.getTime() / dayMs : undefined
}

/** As `microsOf`, for a time without a zone, which RFC 3339 lacks and Python's programs write. */
export function localMicrosOf(text: string): bigint | undefined {
  return microsOf(`${text}Z`)
}

/** Since 1970; further digits are dropped. Undefined for other text. */
export function microsOf(text: string): bigint | undefined {
  const [, date = '', hour, minute, second, part = '', sign, zoneHours = 0, zoneMinutes = 0] =
    dateTime.exec(text) ?? []
  const days = daysOf(date)
  if (days === undefined || Number(zoneHours) > 23 || Number(zoneMinutes) > 59) return undefined
  const offset = (Number(zoneHours) * 60 + Number(zoneMinutes)) * (sign === '-' ? -1 : 1)
  const minutes = (days * 24 + Number(hour)) * 60 + Number(minute) - offset
  const micros = Number(part.slice(0, 6).padEnd(6, '0'))
  return BigInt(minutes * 60 + Number(second)) * 1_000_000n + BigInt(micros)
}
