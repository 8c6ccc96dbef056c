// Installs the esbuild of package-lock.json into artifacts/bundler, unless it is there. It fails if esbuild cannot run on this machine.
/// <reference types="node" />
import { execSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

// Outside src/, where each build would search node_modules for sources.
const folder = new URL('../../../../artifacts/bundler/', import.meta.url);
const lockFile = new URL('package-lock.json', import.meta.url);
const installedLockFile = new URL('installed.json', folder);

const isInstalled = existsSync(installedLockFile) && readFileSync(installedLockFile).equals(readFileSync(lockFile));
if (!isInstalled) {
  for (const file of ['package.json', 'package-lock.json', '.npmrc']) cpSync(new URL(file, import.meta.url), new URL(file, folder));
  // Without a network, npm's retries would delay the build by over a minute.
  execSync('npm ci --ignore-scripts --no-audit --no-fund --prefer-offline --fetch-retries=1 --fetch-retry-mintimeout=1000', { cwd: folder, stdio: 'inherit' });
}

export const esbuild = createRequire(folder)('esbuild');

// npm also succeeds if the executable for this platform has not arrived, because that is an optional dependency.
await esbuild.transform('');
if (!isInstalled) cpSync(lockFile, installedLockFile);
