// The manual as a web site with search: `npm run docs`. The pages are the Markdown that GitHub
// shows, and the sidebar is the table of contents in docs/README.md. A dead link fails the build.

import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

const docsDir = fileURLToPath(new URL('..', import.meta.url))
const repositoryDir = resolve(docsDir, '..')
/** Where the repository's files can be browsed, such as https://HOST/samsa/blob/main. */
const sourceUrl = process.env.SAMSA_DOCS_SOURCE_URL

function sidebar() {
  const [, ...sections] = readFileSync(join(docsDir, 'README.md'), 'utf8').split(/^## /m)
  return sections.map((section, index) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: index > 1,
    items: [...section.matchAll(/^- \[(.+?)\]\(([\w/-]+)\.md\)/gm)].map(([, text, page]) => ({
      text,
      link: `/${page}`,
    })),
  }))
}

/** GitHub's anchors, so that a link to a heading works in both places. */
function slugify(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\d _-]/gu, '')
    .replaceAll(' ', '-')
}

/** Files outside docs/ are not on the site: link to the repository, or show the path as a title. */
function linkToRepository(link, close, page) {
  const [path, anchor] = link.attrGet('href').split('#')
  if (path === '' || /^\w+:/.test(path)) return
  const target = resolve(dirname(page), path)
  if (target === join(docsDir, 'README.md')) {
    link.attrSet('href', link.attrGet('href').replace('README.md', 'index.md'))
  }
  if (target.startsWith(docsDir)) return
  if (!existsSync(target)) throw new Error(`dead link in ${page}: ${path}`)
  const file = relative(repositoryDir, target)
  if (sourceUrl !== undefined) {
    link.attrSet('href', `${sourceUrl}/${file}${anchor === undefined ? '' : `#${anchor}`}`)
    return
  }
  Object.assign(link, { type: 'abbr_open', tag: 'abbr', attrs: [['title', `Repository: ${file}`]] })
  Object.assign(close, { type: 'abbr_close', tag: 'abbr' })
}

function adaptToSite(markdown) {
  markdown.core.ruler.push('samsa', ({ tokens, env }) => {
    for (const children of tokens.map((token) => token.children ?? [])) {
      children.forEach((token, index) => {
        // Vue would evaluate {{ }} in code spans.
        if (token.type === 'code_inline') token.attrSet('v-pre', '')
        if (token.type !== 'link_open' || env.path === undefined) return
        const close = children.slice(index).find(({ type }) => type === 'link_close')
        linkToRepository(token, close, env.path)
      })
    }
  })
}

export default {
  title: 'Samsa',
  description: 'Kafka, RabbitMQ, MQTT and a schema registry in one small process',
  base: process.env.SAMSA_DOCS_BASE ?? '/',
  outDir: join(repositoryDir, '.cache/site'),
  cacheDir: join(repositoryDir, '.cache/vitepress'),
  rewrites: { 'README.md': 'index.md' },
  // The addresses of a node on the reader's machine.
  ignoreDeadLinks: [/^https?:\/\/(localhost|127\.0\.0\.1)/],
  markdown: { anchor: { slugify }, attrs: { disable: true }, config: adaptToSite },
  themeConfig: { sidebar: sidebar(), search: { provider: 'local' }, outline: [2, 3] },
}
