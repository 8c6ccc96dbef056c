// Lints JavaScript and TypeScript files with ESLint, and checks the JSDoc types of those that ship. `.ci/check-scripts` installs and runs it.
// The files in exempt.txt were written before these checks existed. Do not add to that list.
import { readdirSync, readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import js from '@eslint/js';
import { ESLint } from 'eslint';
import globals from 'globals';
import ts from 'typescript';
import typescriptEslint from 'typescript-eslint';
import { compareWithDeclarations } from './declarations.mjs';

const generatedFolders = new Set(['.git', 'artifacts', 'bin', 'dist', 'node_modules', 'obj', 'TestResults']);
const bundles = new Set(['samples/Team/wwwroot/app.js']);
const groupFolders = ['samples/Coop/wwwroot', 'samples/Templates/Group/wwwroot'];

/**
 * @param {string} folder A path from the repository's root that ends with a slash, or the empty string.
 * @returns {string[]} The scripts in that folder and its subfolders.
 */
function findScripts(folder) {
  return readdirSync(folder || '.', { withFileTypes: true }).flatMap(entry => {
    const path = folder + entry.name;
    if (bundles.has(path)) return [];
    if (entry.isDirectory()) return generatedFolders.has(entry.name) ? [] : findScripts(`${path}/`);
    return /\.(m?js|jsx|tsx?)$/.test(path) ? [path] : [];
  });
}

/**
 * @param {string[]} files
 * @returns {Promise<number>} The number of problems, which it also prints.
 */
async function lint(files) {
  const languageOptions = { globals: { ...globals.browser, ...globals.worker, ...globals.node }, parserOptions: { ecmaFeatures: { jsx: true } } };
  const overrideConfig = [
    { ...js.configs.recommended, files: ['**/*.{js,mjs,jsx,ts,tsx}'], languageOptions },
    { files: ['**/*.jsx'], languageOptions: { parser: typescriptEslint.parser } },   // ESLint's own parser does not count <Name /> as a use
    ...typescriptEslint.configs.recommended.map(config => ({ ...config, files: ['**/*.{ts,tsx}'] })),
  ];
  const eslint = new ESLint({ overrideConfigFile: true, overrideConfig });
  const results = await eslint.lintFiles(files);
  process.stdout.write(await (await eslint.loadFormatter()).format(results));
  return results.reduce((sum, result) => sum + result.errorCount + result.warningCount, 0);
}

/**
 * Works like `tsc --checkJs --strict`, but reports nothing about the exempt files that these files import.
 * @param {string[]} files
 * @returns {number} The number of problems, which it also prints.
 */
function checkTypes(files) {
  const types = fileURLToPath(new URL('node_modules/@types', import.meta.url));
  const options = {
    allowJs: true, checkJs: true, strict: true, noEmit: true,
    target: ts.ScriptTarget.ESNext, module: ts.ModuleKind.ESNext, moduleResolution: ts.ModuleResolutionKind.Bundler,
    typeRoots: [types], types: [], paths: { react: [`${types}/react`] },
    rootDirs: ['src/Blazor/wwwroot', 'src/Tab/wwwroot', ...groupFolders].map(folder => resolve(folder)),   // sites serve these as one folder
  };
  const program = ts.createProgram(files, options);
  const problems = files.flatMap(file => ts.getPreEmitDiagnostics(program, program.getSourceFile(file)));
  process.stdout.write(ts.formatDiagnostics(problems, ts.createCompilerHost(options)));
  const differences = compareWithDeclarations('src/Tab/wwwroot/group-app.js', options);
  for (const difference of differences) console.log(difference);
  return problems.length + differences.length;
}

/**
 * In a circle of imports, a module can run before one that it needs.
 * @param {string[]} files
 * @returns {number} The number of circles, which it also prints.
 */
function checkImports(files) {
  const done = new Set();
  let circles = 0;

  function visit(file, path) {
    if (path.includes(file)) {
      console.log(`a circle of imports: ${[...path.slice(path.indexOf(file)), file].join(' > ')}`);
      circles++;
    } else if (files.includes(file) && !done.has(file)) {
      const { importedFiles } = ts.preProcessFile(readFileSync(file, 'utf8'));
      for (const { fileName } of importedFiles) visit(posix.join(posix.dirname(file), fileName), [...path, file]);
      done.add(file);
    }
  }

  for (const file of files) visit(file, []);
  return circles;
}

const exempt = new Set(readFileSync(new URL('exempt.txt', import.meta.url), 'utf8').split(/\r?\n/));
const scripts = findScripts('').filter(file => !exempt.has(file));
const sources = scripts.filter(file => ['src/', ...groupFolders].some(folder => file.startsWith(folder)) || /^extensions\/\w+\//.test(file));
const problems = await lint(scripts) + checkTypes(sources) + checkImports(sources.filter(file => file.includes('/group-app/')));
console.log(`${scripts.length} scripts linted, ${sources.length} type-checked, ${problems} problems`);
process.exitCode = problems === 0 ? 0 : 1;
