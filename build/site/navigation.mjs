// Writes the site's menus. The manual's menu is made from docs/README.md, so that GitHub and the site list the same pages.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { posix as path } from 'node:path';
import { pagePath } from './pages.mjs';

/** @typedef {{ name: string, href?: string, topicHref?: string, items?: MenuItem[] }} MenuItem */
/** @typedef {{ title: string, path?: string, children?: TypeDocItem[] }} TypeDocItem */

/** @returns {MenuItem[]} A group for each heading, with the link that begins each row of its table. */
function manualMenu() {
  const sections = readFileSync('docs/README.md', 'utf8').split(/^## /m).slice(1);
  return sections.map(section => ({
    name: section.split(/\r?\n/)[0],
    items: [...section.matchAll(/^\| \[(.+?)\]\((.+?)\)/gm)].map(([, name, link]) => ({
      name,
      href: path.relative('docs', pagePath(path.join('docs', link))),
      items: link === 'protocol/README.md' ? protocolMenu() : undefined,
    })),
  }));
}

/** @returns {MenuItem[]} The protocol's pages, which are too many for docs/README.md. */
function protocolMenu() {
  return readdirSync('docs/protocol').filter(file => file !== 'README.md').map(file => ({
    name: readFileSync(`docs/protocol/${file}`, 'utf8').split(/\r?\n/)[0].replace('# ', ''),
    href: `protocol/${file}`,
  }));
}

/**
 * @param {TypeDocItem} item
 * @returns {MenuItem}
 */
function fromTypeDoc(item) {
  return { name: item.title, href: item.path ?? undefined, items: item.children?.map(fromTypeDoc) };
}

/**
 * @param {string} folder
 * @param {MenuItem[]} items
 */
function writeMenu(folder, items) {
  writeFileSync(`${folder}/toc.yml`, JSON.stringify(items, null, 2));   // JSON is valid YAML.
}

/**
 * @param {string} pages The folder of the site's input.
 * @param {string} typeDocNavigation The file in which TypeDoc has listed its pages.
 */
export function writeNavigation(pages, typeDocNavigation) {
  writeMenu(pages, [
    { name: 'Manual', href: 'docs/' },
    { name: '.NET API', href: 'api/dotnet/', topicHref: 'api/dotnet/index.md' },
    { name: 'JavaScript API', href: 'api/javascript/', topicHref: 'api/javascript/hhs/index.md' },
  ]);
  writeMenu(`${pages}/docs`, [{ name: 'All pages', href: 'index.md' }, ...manualMenu()]);
  writeMenu(`${pages}/api/javascript`, JSON.parse(readFileSync(typeDocNavigation, 'utf8')).map(fromTypeDoc));
}
