// Writes the scripts of src/Tab/wwwroot into a published site, with three bundles: node src/Tab/npm/bundler/bundle.mjs [SITE]
// "dotnet publish src/Tab" calls it last. The default site is artifacts/tab/wwwroot.
//
// hhs.js contains every module that it imports. The address of each such module gets a stub that forwards to hhs.js.
// So react.js, the editors and a page's own imports share their state and classes with hhs.js. All other scripts stay separate files.
// group-app.js contains the folder group-app in the same way, and imports the library from hhs.js.
// group-app-loader.js runs before both, so it has its own copy of the few functions that it needs.
// The scripts lose their comments and spaces, but keep their names for stack traces.
// The worker imports its scripts together with the runtime's loader, so joining those would save no round trip.
/// <reference types="node" />
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { esbuild } from './install.mjs';

/** @typedef {Map<string, string[]>} Modules The exported names of each module, by its file name. */

const sources = fileURLToPath(new URL('../../wwwroot', import.meta.url));
const site = process.argv[2] ?? fileURLToPath(new URL('../../../../artifacts/tab/wwwroot', import.meta.url));
const compact = { charset: 'utf8', minifyWhitespace: true, minifySyntax: true };
const options = { ...compact, absWorkingDir: sources, bundle: true, write: false };
const compressors = { '.br': brotliCompressSync, '.gz': gzipSync };
const Entry = 'hhs.js', GroupApp = 'group-app.js', Loader = 'group-app-loader.js';

if (!existsSync(join(site, '_framework'))) throw new Error(`${site} has no runtime: run "dotnet publish src/Tab" first`);
const allFiles = readdirSync(sources, { recursive: true, encoding: 'utf8' }).map(file => file.replaceAll('\\', '/'));
const modules = await findExports([Entry, ...await findImports(Entry)]);
const groupModules = await findExports(allFiles.filter(file => /^group-app\/.*\.js$/.test(file)));
for (const file of allFiles.filter(name => /\.(js|css|d\.ts)$/.test(name))) writeScript(file, await publishedText(file));

/** @param {string} file */
async function publishedText(file) {
  if (file === Entry) return makeBundle(modules);
  if (file === GroupApp) return makeGroupBundle();
  if (file === Loader) return makeLoader();
  if (modules.has(file)) return makeStub(file, modules, `./${Entry}`);
  if (groupModules.has(file)) return makeStub(file, groupModules, `../${GroupApp}`);
  // noble.js is compact already, and begins with its licence.
  if (!file.endsWith('.js') || file === 'noble.js') return readSource(file);
  return (await esbuild.transform(readSource(file), compact)).code;
}

async function makeLoader() {
  return (await esbuild.build({ ...options, entryPoints: [Loader], format: 'esm' })).outputFiles[0].text;
}

/** @param {string[]} entryPoints */
async function analyze(entryPoints) {
  return (await esbuild.build({ ...options, entryPoints, format: 'esm', outdir: 'out', outbase: '.', metafile: true })).metafile;
}

/** @param {string} entry */
async function findImports(entry) {
  return Object.keys((await analyze([entry])).inputs).filter(file => file !== entry);
}

/**
 * @param {string[]} files
 * @returns {Promise<Modules>}
 */
async function findExports(files) {
  const mutable = files.find(file => /^export (let|var) /m.test(readSource(file)));
  if (mutable) throw new Error(`${mutable} exports a variable, but its stub could forward only the first value: export a function`);
  const { outputs } = await analyze(files);
  return new Map(files.map(file => [file, outputs[`out/${file}`].exports]));
}

/**
 * @param {Modules} modules
 * @returns {Promise<string>}
 */
async function makeBundle(modules) {
  const contents = [...modules.keys()].map(file => `export * as '${file}' from './${file}';`).join('\n');
  const { outputFiles } = await esbuild.build({
    ...options, stdin: { contents, resolveDir: sources }, format: 'iife', globalName: 'bundledModules', define: { 'import.meta.url': 'bundleUrl' },
  });
  return [
    '// Generated from hhs.js and the modules that it imports. Types: hhs.d.ts.',
    '// Without the comment, webpack writes the path of the build machine here. Without the variable, Vite takes the URL for an asset.',
    "const samePlace = '', bundleUrl = new URL(/* webpackIgnore: true */ samePlace, import.meta.url).href;",
    '// A page may import hhs.js?v=2, while the stubs import hhs.js. The browser then runs this file twice, and both must have the same modules.',
    'const bundleKey = Symbol.for(`hhs modules ${bundleUrl}`.split(/[?#]/)[0]);',
    '/** Not part of the API: it is for the stubs beside this file. */',
    'export const internalModules = globalThis[bundleKey] ??= (() => {',
    `${outputFiles[0].text}return bundledModules;`,
    '})();',
    exportsOf(Entry, modules),
  ].join('\n');
}

/** @returns {Promise<string>} */
async function makeGroupBundle() {
  const files = [...groupModules.keys()];
  const contents = [
    `export * from './${GroupApp}';`,
    ...files.map((file, index) => `import * as module${index} from './${file}';`),
    `export const internalModules = { ${files.map((file, index) => `'${file}': module${index}`).join(', ')} };`,
  ].join('\n');
  const plugins = [{ name: 'share the library', setup: shareLibrary }];
  const { outputFiles } = await esbuild.build({ ...options, stdin: { contents, resolveDir: sources }, format: 'esm', plugins });
  return `// Generated from the folder group-app. Types: group-app.d.ts. The export internalModules is only for the stubs there.\n${outputFiles[0].text}`;
}

/**
 * Keeps the library's modules out of a bundle, because their state must exist only once.
 * @param {{ onResolve: Function, onLoad: Function }} build
 */
function shareLibrary(build) {
  build.onResolve({ filter: /^\.\.?\/[^/]+$/ }, (/** @type {{ path: string, resolveDir: string }} */ { path, resolveDir }) => {
    const file = basename(path);
    if (join(resolveDir, path) !== join(sources, file) || !modules.has(file)) return undefined;
    return file === Entry ? { path: `./${Entry}`, external: true } : { path: file, namespace: 'stub' };
  });
  build.onLoad({ filter: /./, namespace: 'stub' }, (/** @type {{ path: string }} */ { path }) => (
    { contents: makeStub(path, modules, `./${Entry}`), resolveDir: sources }));
}

/**
 * offline.js and the server of a group's app recognize a stub by its first words.
 * @param {string} file
 * @param {Modules} modules
 * @param {string} bundle The bundle's path, as the stub imports it.
 */
function makeStub(file, modules, bundle) {
  return `import { internalModules } from '${bundle}';   // generated: the code of this module is there\n${exportsOf(file, modules)}`;
}

/**
 * @param {string} file
 * @param {Modules} modules
 */
function exportsOf(file, modules) {
  return `export const { ${modules.get(file)?.join(', ')} } = internalModules['${file}'];\n`;
}

/** @param {string} file */
function readSource(file) {
  return readFileSync(join(sources, file), 'utf8');
}

/**
 * Also replaces the compressed copies that the site has, because servers prefer them.
 * @param {string} file
 * @param {string} text
 */
function writeScript(file, text) {
  const path = join(site, file);
  if (existsSync(path) && readFileSync(path, 'utf8') === text) return;
  mkdirSync(dirname(path), { recursive: true });
  for (const [ending, compress] of Object.entries(compressors)) {
    if (existsSync(path + ending)) writeFileSync(path + ending, compress(text));
  }
  writeFileSync(path, text);
}
