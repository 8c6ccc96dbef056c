// Makes the npm package, of the version of all other packages, in artifacts/: node src/Tab/npm/pack.mjs
import { execSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('../../..', import.meta.url)));
const run = command => execSync(command, { stdio: 'inherit' });
const site = 'artifacts/tab/wwwroot', staged = 'artifacts/npm';

for (const old of ['artifacts/tab', staged]) rmSync(old, { recursive: true, force: true });
run('dotnet publish src/Tab -c Release -o artifacts/tab');

const isCompressed = file => /\.(br|gz)$/.test(file);   // servers do that, and npm
const runtime = ['worker.js', 'store.js', 'noble.js', 'offline.js', '.nojekyll', '_framework'];   // an app serves these; its bundler takes the other modules
const isModule = file => /\.(js|d\.ts)$/.test(file) && file !== 'blank.js' && !runtime.includes(file);
for (const file of readdirSync(site).filter(isModule)) cpSync(`${site}/${file}`, `${staged}/${file}`);
for (const part of runtime) cpSync(`${site}/${part}`, `${staged}/runtime/${part}`, { recursive: true, filter: from => !isCompressed(from) });
for (const [from, to] of [['src/Tab/npm/README.md', 'README.md'], ['LICENSE', 'LICENSE']]) cpSync(from, `${staged}/${to}`);

const version = execSync('dotnet msbuild src/Model -t:CountCommits -getProperty:PackageVersion', { encoding: 'utf8' }).trim();
writeFileSync(`${staged}/package.json`, JSON.stringify({ version, ...JSON.parse(readFileSync('src/Tab/npm/package.json', 'utf8')) }, null, 2));
run(`npm pack ./${staged} --pack-destination artifacts`);
