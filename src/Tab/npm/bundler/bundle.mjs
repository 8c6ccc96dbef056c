// Writes the scripts of src/Tab/wwwroot into a published site, with hhs.js as one file: node src/Tab/npm/bundler/bundle.mjs [SITE]
// "dotnet publish src/Tab" calls it last. The default site is artifacts/tab/wwwroot.
//
// hhs.js contains every module that it imports. The address of each such module gets a stub that forwards to hhs.js.
// So react.js, the editors and a page's own imports share their state and classes with hhs.js. All other scripts are copied unchanged.
// The worker imports its scripts together with the runtime's loader, so joining those would save no round trip.
/// <reference types="node" />
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { esbuild } from './install.mjs';

/** @typedef {Map<string, string[]>} Modules The exported names of each module, by its file name. */

const sources = fileURLToPath(new URL('../../wwwroot', import.meta.url));
const site = process.argv[2] ?? fileURLToPath(new URL('../../../../artifacts/tab/wwwroot', import.meta.url));
const options = { absWorkingDir: sources, bundle: true, write: false, charset: 'utf8' };
const compressors = { '.br': brotliCompressSync, '.gz': gzipSync };
const Entry = 'hhs.js';

if (!existsSync(join(site, '_framework'))) throw new Error(`${site} has no runtime: run "dotnet publish src/Tab" first`);
const modules = await findModules();
const bundle = await makeBundle(modules);
for (const file of readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter(name => /\.(js|d\.ts)$/.test(name))) {
  if (file === Entry) writeScript(file, bundle);
  else if (modules.has(file)) writeScript(file, makeStub(file, modules));
  else writeScript(file, readSource(file));
}

/** @returns {Promise<Modules>} hhs.js, and then all modules that it imports. */
async function findModules() {
  /** @param {string[]} entryPoints */
  const analyze = async entryPoints => (await esbuild.build({ ...options, entryPoints, format: 'esm', outdir: 'out', metafile: true })).metafile;
  const imported = Object.keys((await analyze([Entry])).inputs).filter(file => file !== Entry);
  const files = [Entry, ...imported];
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

/**
 * offline.js recognizes a stub by its first words.
 * @param {string} file
 * @param {Modules} modules
 */
function makeStub(file, modules) {
  return `import { internalModules } from './${Entry}';   // generated: the code of this module is there\n${exportsOf(file, modules)}`;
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
