// Writes the site's menus. Each is made from the README.md of its part, so that GitHub and the site list the same pages.
import { readFileSync, writeFileSync } from 'node:fs';
import { posix as path } from 'node:path';
import { pagePath } from './pages.mjs';

/** @typedef {{ name: string, href?: string, topicHref?: string, items?: MenuItem[] }} MenuItem */
/** @typedef {{ title: string, path?: string, children?: TypeDocItem[] }} TypeDocItem */

/**
 * @param {string} folder
 * @param {string} menuFolder The folder of the menu, from which its links start.
 * @returns {MenuItem[]} A group for each heading of the folder's README.md, with the link that begins each row of its table or list.
 */
function tableMenu(folder, menuFolder = folder) {
  const sections = readFileSync(`${folder}/README.md`, 'utf8').split(/^## /m).slice(1);
  return sections.map(section => ({
    name: section.split(/\r?\n/)[0],
    items: [...section.matchAll(/^[|-] \[(.+?)\]\((.+?)\)/gm)].map(([, name, link]) => ({
      name,
      href: path.relative(menuFolder, pagePath(path.join(folder, link))),
    })),
  })).filter(group => group.items.length > 0);
}

/** @returns {MenuItem[]} A group for each line of the list in docs/protocol/README.md, with the titles of its pages. */
function protocolMenu() {
  const groups = readFileSync('docs/protocol/README.md', 'utf8').matchAll(/^- \*\*(.+?):\*\*(.+)/gm);
  return [...groups].map(([, name, links]) => ({
    name,
    items: [...links.matchAll(/\]\((.+?)\)/g)].map(([, file]) => ({
      name: readFileSync(`docs/protocol/${file}`, 'utf8').split(/\r?\n/)[0].replace('# ', ''),
      href: file,
    })),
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
    { name: 'Protocol', href: 'docs/protocol/' },
    { name: 'Internals', href: 'docs/internals/' },
  ]);
  writeMenu(`${pages}/docs`, [
    { name: 'All pages', href: 'index.md' }, ...tableMenu('docs'),
    { name: 'Your own server', href: 'server/index.md' }, ...tableMenu('docs/server', 'docs'),
    { name: 'Your EF Core tables', href: 'rows/index.md' }, ...tableMenu('docs/rows', 'docs'),
  ]);
  writeMenu(`${pages}/docs/protocol`, [{ name: 'Overview', href: 'index.md' }, ...protocolMenu()]);
  writeMenu(`${pages}/docs/internals`, [{ name: 'Overview', href: 'index.md' }, ...tableMenu('docs/internals')]);
  writeMenu(`${pages}/api/javascript`, JSON.parse(readFileSync(typeDocNavigation, 'utf8')).map(fromTypeDoc));
}
