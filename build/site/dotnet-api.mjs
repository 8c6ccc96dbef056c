// Writes the first page of the .NET reference. Its tables come from the API overview, so that GitHub and the site list the same types.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { posix as path } from 'node:path';
import { pagePath } from './pages.mjs';

const overview = 'docs/reference/api.md';
const folder = 'api/dotnet';

/**
 * @param {string} line A line of the overview.
 * @returns {string} The line, with each type of a table's row as a link to that type's page.
 */
function linkTypes(line) {
  const [, task, types, namespace] = line.match(/^\| (.+) \| (`.+`) \| `([\w.]+)` \|$/) ?? [];
  if (!namespace) return line;
  const links = types.replace(/`(\w+)(<[\w, ]+>)?`/g, (_, name, parameters) =>
    `<xref:${namespace}.${name}${parameters ? `%60${parameters.split(',').length}` : ''}>`);
  return `| ${task} | ${links} | \`${namespace}\` |`;
}

/**
 * @param {string} text A part of the overview.
 * @returns {string} The text, with links that lead from the reference's folder to the same pages.
 */
function moveLinks(text) {
  return text.replace(/\]\(([^)#]*)/g, (_, link) => `](${path.relative(folder, pagePath(link ? path.join(path.dirname(overview), link) : overview))}`);
}

/** @param {string} pages The folder of the site's input. */
export function writeDotnetIndex(pages) {
  const sections = readFileSync(overview, 'utf8').split(/^(?=## )/m).filter(section => section.startsWith('## Types for '));
  if (sections.length === 0) throw new Error(`${overview} has no heading "Types for ...".`);
  const tables = moveLinks(sections.join('')).split(/\r?\n/).map(linkTypes).join('\n');
  mkdirSync(`${pages}/${folder}`, { recursive: true });
  writeFileSync(`${pages}/${folder}/index.md`, `${readFileSync('build/site/dotnet-api.md', 'utf8')}\n${tables}`);
}
