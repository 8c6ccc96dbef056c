// Makes wwwroot/noble.js of the versions below, and of crypto-calls.js: node src/Tab/npm/noble.mjs
import { execSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const libraries = { '@noble/ciphers': '2.5.0', '@noble/hashes': '2.5.1' };
const folder = fileURLToPath(new URL('../../../artifacts/noble', import.meta.url));
mkdirSync(folder, { recursive: true });
process.chdir(folder);
writeFileSync('package.json', JSON.stringify({ dependencies: { ...libraries, esbuild: '0.28.2' } }));
execSync('npm install --ignore-scripts --no-audit --no-fund', { stdio: 'inherit' });

const notices = Object.entries(libraries).map(([name, version]) => `${name} ${version}\n\n${readFileSync(`node_modules/${name}/LICENSE`, 'utf8').trim()}`);
const contents = `import { chacha20poly1305 } from '@noble/ciphers/chacha.js';
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { makeCryptoCalls } from '../../src/Tab/npm/crypto-calls.js';
export { chacha20poly1305, sha256 };
export const cryptoCalls = runtime => makeCryptoCalls(runtime, sha256, chacha20poly1305, (key, message) => hmac(sha256, key, message));`;
createRequire(resolve('package.json'))('esbuild').buildSync({
  stdin: { contents, resolveDir: '.' }, bundle: true, format: 'esm', minify: true, lineLimit: 140, legalComments: 'none',
  banner: { js: `/*! Made by src/Tab/npm/noble.mjs: do not edit.\n\n${notices.join('\n\n')}\n*/` },
  outfile: fileURLToPath(new URL('../wwwroot/noble.js', import.meta.url)),
});
