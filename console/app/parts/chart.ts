// A time series chart, drawn by uPlot in the page's colours. The cursors of all charts on a page
// are synchronized. The caption shows the lines' values as text.

import { h, type JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import UPlot from 'uplot'
import type { History } from '../../model.ts'
import { duration, time } from '../text/format.ts'

export interface Line {
  readonly series: string
  readonly label: string
  /** A custom property of style.css. */
  readonly color: '--in' | '--out' | '--lag' | '--disk'
}

export interface ChartProps {
  readonly title: string
  readonly lines: readonly Line[]
  readonly history: History | undefined
  readonly format: (value: number) => string
  readonly heightPx?: number
}

export function Chart({ title, lines, history, format, heightPx = 112 }: ChartProps): JSX.Element {
  const frame = useRef<HTMLDivElement>(null)
  const [at, setAt] = useState<number | null>(null)
  const points = history?.times.length ?? 0
  useEffect(() => {
    const element = frame.current
    if (element === null || history === undefined || history.times.length < 2) return undefined
    return draw(element, { lines, history, format, heightPx, onPointer: setAt })
  }, [history, heightPx])
  const shownAt = at !== null && at < points ? at : points - 1
  const valueOf = ({ series }: Line) => {
    const value = history?.series[series]?.[shownAt]
    return value === null || value === undefined ? '–' : format(value)
  }
  const known = lines.filter((line) => valueOf(line) !== '–')
  const captioned = known.length > 0 ? known : lines.slice(0, 1)
  const times = history?.times ?? []
  const when = at === null ? '' : time(times[shownAt] ?? 0, Date.now())
  const span = duration((times.at(-1) ?? 0) - (times[0] ?? 0))
  return h(
    'figure',
    { class: 'chart' },
    h(
      'figcaption',
      null,
      h('span', { class: 'chart-title' }, title),
      captioned.map((line) =>
        h(
          'span',
          { key: line.series, class: `chart-value ${line.color.slice(2)}` },
          h('b', null, valueOf(line)),
          line.label === '' ? null : ` ${line.label}`,
        ),
      ),
      h('span', { class: 'chart-time' }, points < 2 ? '' : when),
    ),
    points < 2
      ? h('div', { class: 'chart-empty', style: { height: `${heightPx}px` } }, 'Collecting data…')
      : h('div', {
          ref: frame,
          role: 'img',
          'aria-label': `${title} over the last ${span}: ${captioned.map((one) => `${valueOf(one)} ${one.label}`).join(', ')}`,
          style: { height: `${heightPx}px` },
        }),
  )
}

interface Drawing {
  readonly lines: readonly Line[]
  readonly history: History
  readonly format: (value: number) => string
  readonly heightPx: number
  readonly onPointer: (index: number | null) => void
}

function draw(element: HTMLElement, drawing: Drawing): () => void {
  const { lines, history, heightPx } = drawing
  const data = [
    history.times.map((ms) => ms / 1000),
    ...lines.map(({ series }) => history.series[series] ?? []),
  ] as UPlot.AlignedData
  const make = () => new UPlot(optionsOf(element, drawing), data, element)
  let plot = make()
  const resized = new ResizeObserver(() => {
    plot.setSize({ width: element.clientWidth, height: heightPx })
  })
  resized.observe(element)
  // Redraw when the colour scheme changes, as colours are read only when drawing.
  const dark = matchMedia('(prefers-color-scheme: dark)')
  const again = () => {
    plot.destroy()
    plot = make()
  }
  dark.addEventListener('change', again)
  return () => {
    dark.removeEventListener('change', again)
    resized.disconnect()
    plot.destroy()
  }
}

function optionsOf(
  element: HTMLElement,
  { lines, format, heightPx, onPointer }: Drawing,
): UPlot.Options {
  const color = (property: string) => colorOf(element, property)
  const font = `11px ${getComputedStyle(element).fontFamily}`
  const axis = { font, stroke: color('--muted'), ticks: { show: false } }
  const grid = { stroke: color('--line'), width: 1 }
  return {
    width: element.clientWidth,
    height: heightPx,
    // Room on the right for the last time label, half of which extends past the axis.
    padding: [6, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, sync: { key: 'samsa' }, drag: { x: false, y: false }, points: { size: 6 } },
    hooks: { setCursor: [({ cursor }) => onPointer(cursor.idx ?? null)] },
    scales: { y: { range: (_, _min, max) => [0, Math.max(1, max * 1.1)] } },
    axes: [
      { ...axis, size: 22, gap: 4, grid: { show: false }, space: 70, values: clock },
      {
        ...axis,
        size: 58,
        gap: 6,
        grid,
        space: 32,
        values: (_, splits) => splits.map((one) => format(one)),
      },
    ],
    series: [
      {},
      ...lines.map(({ label, color: property }, index) => ({
        label,
        stroke: color(property),
        width: 1.5,
        points: { show: false },
        ...(index === 0 ? { fill: `color-mix(in srgb, ${color(property)} 12%, transparent)` } : {}),
      })),
    ],
  }
}

/** Resolves a CSS custom property to a colour for the canvas, in the current colour scheme. */
function colorOf(element: HTMLElement, property: string): string {
  element.style.color = `var(${property})`
  const { color } = getComputedStyle(element)
  element.style.color = ''
  return color
}

function clock(_: UPlot, splits: readonly number[]): string[] {
  return splits.map((seconds) => {
    const at = new Date(seconds * 1000)
    const [hours, minutes] = [at.getHours(), at.getMinutes()].map((one) =>
      String(one).padStart(2, '0'),
    )
    const rest = at.getSeconds()
    return `${hours}:${minutes}${rest === 0 ? '' : `:${String(rest).padStart(2, '0')}`}`
  })
}
