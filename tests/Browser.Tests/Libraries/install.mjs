// Installs the libraries that tests use beside hhs.js, and bundles them for pages, in artifacts/libraries: node tests/Browser.Tests/Libraries/install.mjs
import { execSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

// Outside tests/, where each build would search node_modules for sources.
const folder = fileURLToPath(new URL('../../../artifacts/libraries', import.meta.url));
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
process.chdir(folder);
for (const file of ['package.json', 'package-lock.json', '.npmrc']) cpSync(new URL(file, import.meta.url), file);
execSync('npm ci --ignore-scripts --no-audit --no-fund --prefer-offline', { stdio: 'inherit' });

const require = createRequire(resolve('package.json'));
const commonJs = ['react', 'react-dom/client'], modules = ['codemirror', '@codemirror/commands', '@codemirror/state', '@codemirror/view'];
const entryPoints = {}, imports = { 'hhs-actors': '/hhs.js' };
for (const name of ['codemirror', 'react', 'textarea']) imports[`hhs-actors/${name}`] = `/${name}.js`;
for (const name of [...commonJs, ...modules]) {
  const file = `${name.replace(/\W/g, '_')}.js`;
  // A bundler cannot tell which names CommonJS exports.
  const exported = commonJs.includes(name) ? `{ ${Object.keys(require(name))} }` : '*';
  writeFileSync(file, `export ${exported} from '${name}';`);
  entryPoints[file.slice(0, -3)] = `./${file}`;
  imports[name] = `/libraries/${file}`;
}

// In one build, so that each library is there once. StrictMode works in React's development build alone.
const define = { 'process.env.NODE_ENV': '"development"' };
require('esbuild').buildSync({ entryPoints, define, bundle: true, splitting: true, format: 'esm', minifyWhitespace: true, outdir: 'modules' });
writeFileSync('modules/imports.json', JSON.stringify({ imports }));   // last: tests take it as the sign that all is there
