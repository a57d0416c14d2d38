// Frames of STOMP: what clients write, in any pieces, and what is refused.

import { encodeFrame, type Frame } from '@samsa/proto/stomp/frame'
import { bodyBytesMax, headBytesMax, headersMax } from '@samsa/proto/stomp/limits'
import { FrameParser } from '@samsa/proto/stomp/parser'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'

function parse(input: Buffer | string, pieceBytes = 65_536): Frame[] {
  const bytes = Buffer.from(input)
  const parser = new FrameParser()
  const frames: Frame[] = []
  for (let at = 0; at < bytes.length; at += pieceBytes) {
    parser.add(bytes.subarray(at, at + pieceBytes))
    for (let frame = parser.next(); frame !== null; frame = parser.next()) frames.push(frame)
  }
  expect(parser.pendingBytes).toBe(0)
  return frames
}

it('reads what was written, however it is split', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a é:\\\n\rcn'.split('')), minLength: 1 })
  const frame = fc.record({
    command: fc.constant('SEND'),
    headers: fc.array(fc.tuple(text, text)).map((pairs) => new Map(pairs)),
    body: fc.uint8Array({ max: 13 }).map((bytes) => Buffer.from(bytes)),
  })
  await fc.assert(
    fc.property(fc.array(frame), fc.integer({ min: 1, max: 200 }), (frames, pieceBytes) => {
      const written = frames.map(({ command, headers, body }) =>
        encodeFrame(command, headers, body),
      )
      for (const { headers, body } of frames) headers.set('content-length', String(body.length))
      expect(parse(Buffer.concat(written), pieceBytes)).toEqual(frames)
    }),
  )
})

it.each([1, 100])('takes CRLF, heartbeats, repeated headers, and CONNECT as it is', (piece) => {
  const frames = parse('\r\nCONNECT\r\np:a:\\c\r\n\r\n\0\n\nSEND\na:\\c\na:2\nb:\n\nx\n\0\n', piece)
  expect(frames.map(({ headers, body }) => [Object.fromEntries(headers), String(body)])).toEqual([
    [{ p: 'a:\\c' }, ''],
    [{ a: ':', b: '' }, 'x\n'],
  ])
})

const manyHeaders = Array.from({ length: headersMax + 1 }, (_, at) => `${at}:\n`).join('')

it.each([
  ['a command of STOMP', 'POST / HTTP/1.1\r\n'],
  ['name:value', 'SEND\nno colon\n'],
  ['Unknown escape', 'SEND\na:\\t\n'],
  ['must be a number', 'SEND\ncontent-length:-1\n\n'],
  ['counts bytes', 'SEND\ncontent-length:1\n\né\0'],
  ['A body may have', `SEND\ncontent-length:${bodyBytesMax + 1}\n\n`],
  ['A body may have', `SEND\n\n${'x'.repeat(bodyBytesMax + 1)}`],
  ['A frame may have', 'S'.repeat(headBytesMax + 1)],
  ['A frame may have', `SEND\n${manyHeaders}\n\0`],
])('refuses with "%s"', (message, input) => {
  expect(() => parse(input)).toThrow(message)
})

it('writes no header that would end the frame', () => {
  expect(String(encodeFrame('MESSAGE', [['a', '\0ERROR']]))).toBe('MESSAGE\n\n\0')
})
