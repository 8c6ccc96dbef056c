// Copies the README, and every file that its links lead to, into the site's input.
// The pages are written for GitHub, where a link can name a source file or a folder. The site gets a page for each of those.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { posix as path } from 'node:path';

// Finds the path in "[text](path)" and in "[text]: path". Code is matched too, so that text in it is never taken for a link.
const codeOrLink = /^(`{3,})[^]*?^\1|`[^`\n]*`|(\]\(|^\[[^\]\n]+\]: )([^)#:\s]+)(?=[#)]|$)/gm;
const image = /\.(png|svg)$/;
const generatedFolders = new Set(['bin', 'obj', 'node_modules', 'dist']);
// A sample that was started leaves its store and keys in its folder. Only source files may reach the site.
const sourceFile = /\.(cs|csproj|razor|html|css|jsx?|tsx?|sql|yml)$/;
/** @type {Record<string, string>} */
const languages = { '.cs': 'csharp', '.csproj': 'xml', '.html': 'html', '.js': 'js', '.jsx': 'js', '.json': 'json', '.sh': 'sh', '.sql': 'sql', '.ts': 'ts', '.tsx': 'ts' };

/**
 * @param {string} file A path from the repository's root.
 * @returns {string} Its path in the site's input.
 */
export function pagePath(file) {
  if (statSync(file).isDirectory()) return path.join(file, 'index.md');
  if (path.basename(file) === 'README.md') return path.join(path.dirname(file), 'index.md');
  return file.endsWith('.md') || image.test(file) ? file : `${file}.md`;
}

/**
 * @param {string} folder
 * @returns {string[]}
 */
function findSources(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap(entry => {
    const file = path.join(folder, entry.name);
    if (entry.isDirectory()) return generatedFolders.has(entry.name) ? [] : findSources(file);
    return sourceFile.test(file) ? [file] : [];
  });
}

/**
 * @param {string} file
 * @returns {string} Markdown that shows the page, the source file or the folder.
 */
function toMarkdown(file) {
  const heading = `---\n_noindex: true\n---\n# ${file}\n\n`;
  if (statSync(file).isDirectory()) {
    if (existsSync(`${file}/README.md`)) return toMarkdown(`${file}/README.md`);
    return heading + findSources(file).map(source => path.relative(file, source)).map(name => `- [${name}](${name})\n`).join('');
  }
  const text = readFileSync(file, 'utf8');
  if (file.endsWith('.md')) return text;
  const fence = '`'.repeat(6);
  return `${heading}${fence}${languages[path.extname(file)] ?? 'text'}\n${text}\n${fence}\n`;
}

/** @param {string} destination */
export function copyPages(destination) {
  const files = new Set(['README.md']);   // The loop also visits the files that it adds.
  for (const file of files) {
    const folder = path.dirname(pagePath(file));
    const copy = path.join(destination, pagePath(file));
    mkdirSync(path.dirname(copy), { recursive: true });
    if (image.test(file)) {
      cpSync(file, copy);
      continue;
    }
    writeFileSync(copy, toMarkdown(file).replace(codeOrLink, (match, _fence, prefix, link) => {
      if (!link) return match;
      const target = path.join(folder, link);
      if (!existsSync(target)) throw new Error(`${file} links to ${link}, which does not exist.`);
      files.add(target);
      return prefix + path.relative(folder, pagePath(target));
    }));
  }
}
