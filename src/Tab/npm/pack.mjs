// Makes the npm package of the published site. "dotnet pack" in the top folder calls it: node pack.mjs SITE VERSION OUTPUT
import { execSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

if (process.argv.length !== 5) throw new Error('run "dotnet pack" in the top folder: it makes this package with the others');
const site = resolve(process.argv[2]), version = process.argv[3], output = resolve(process.argv[4]), staged = 'artifacts/npm';
process.chdir(fileURLToPath(new URL('../../..', import.meta.url)));
rmSync(staged, { recursive: true, force: true });

const isCompressed = file => /\.(br|gz)$/.test(file);   // servers do that, and npm
// An app serves these; its bundler takes the other modules.
const runtime = ['worker.js', 'store.js', 'noble.js', 'offline.js', '.nojekyll', 'THIRD-PARTY-NOTICES.txt', '_framework'];
const isModule = file => /\.(js|d\.ts)$/.test(file) && file !== 'blank.js' && !runtime.includes(file);
for (const file of readdirSync(site).filter(isModule)) cpSync(`${site}/${file}`, `${staged}/${file}`);
for (const part of runtime) cpSync(`${site}/${part}`, `${staged}/runtime/${part}`, { recursive: true, filter: from => !isCompressed(from) });
for (const [from, to] of [['src/Tab/npm/README.md', 'README.md'], ['LICENSE', 'LICENSE']]) cpSync(from, `${staged}/${to}`);

writeFileSync(`${staged}/package.json`, JSON.stringify({ version, ...JSON.parse(readFileSync('src/Tab/npm/package.json', 'utf8')) }, null, 2));
execSync(`npm pack ./${staged} --loglevel=error --no-update-notifier`, { stdio: 'inherit', env: { ...process.env, npm_config_pack_destination: output } });
