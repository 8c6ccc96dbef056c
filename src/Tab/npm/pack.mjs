// Makes the npm package of the published site. "dotnet pack" in the top folder calls it: node pack.mjs SITE VERSION OUTPUT
// Without arguments it publishes the site first, and packs into artifacts/.
import { execSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const [givenSite, givenVersion, givenOutput] = process.argv.slice(2), inClone = path => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const site = resolve(givenSite ?? inClone('artifacts/tab/wwwroot')), output = resolve(givenOutput ?? inClone('artifacts'));
process.chdir(inClone(''));
if (!givenSite) {
  rmSync('artifacts/tab', { recursive: true, force: true });
  execSync('dotnet publish src/Tab -c Release -o artifacts/tab', { stdio: 'inherit' });
}
const version = givenVersion ?? execSync('dotnet msbuild src/Model -t:CountCommits -getProperty:PackageVersion', { encoding: 'utf8' }).trim();
const staged = mkdtempSync(resolve(tmpdir(), 'hhs-npm-'));
process.on('exit', () => rmSync(staged, { recursive: true, force: true }));

// Only the large files keep their Brotli copies. Their names have versions, so a server never sends an outdated copy.
const isPacked = file => file.endsWith('.wasm.br') || !/\.(br|gz)$/.test(file);
// An app serves these; its bundler takes the other modules.
const runtime = ['worker.js', 'store.js', 'noble.js', 'results-file.js', '.nojekyll', 'THIRD-PARTY-NOTICES.txt', '_framework'];
runtime.push('offline.js', 'offline-first.js', 'push-worker.js');
runtime.push(...readdirSync(site).filter(file => /^indexeddb.*\.js$/.test(file)));
const isModule = file => /\.(js|d\.ts|schema\.json)$/.test(file) && file !== 'blank.js' && !runtime.includes(file);
for (const file of readdirSync(site).filter(isModule)) cpSync(`${site}/${file}`, `${staged}/${file}`);
cpSync(`${site}/group-app`, `${staged}/group-app`, { recursive: true, filter: isPacked });
for (const part of runtime) cpSync(`${site}/${part}`, `${staged}/runtime/${part}`, { recursive: true, filter: isPacked });
for (const [from, to] of [['src/Tab/npm/README.md', 'README.md'], ['LICENSE', 'LICENSE']]) cpSync(from, `${staged}/${to}`);

// Trusted publishing refuses a package that does not name the repository of the workflow.
const remote = process.env.HHS_REPOSITORY_URL?.replace(/\.git$/, '');
const repository = remote ? { type: 'git', url: `git+${remote}.git` } : undefined;
writeFileSync(`${staged}/package.json`, JSON.stringify({ version, repository, ...JSON.parse(readFileSync('src/Tab/npm/package.json', 'utf8')) }, null, 2));
execSync('npm pack --loglevel=error --no-update-notifier', { cwd: staged, stdio: 'inherit', env: { ...process.env, npm_config_pack_destination: output } });
