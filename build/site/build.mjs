// Builds the manual and both API references into artifacts/site. A broken link fails the build.
import { execFileSync, execSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { writeDotnetIndex } from './dotnet-api.mjs';
import { writeNavigation } from './navigation.mjs';
import { copyPages, pagePath } from './pages.mjs';

const usage = `Usage: node build/site/build.mjs [--no-build] [--serve]
  --no-build   use the assemblies of the last "dotnet build"
  --serve      then serve the site at http://127.0.0.1:8080, until Ctrl-C`;

// The tools run in a copy of this folder, so that nothing generated lies among the sources. Their configuration files name the paths below it.
const tools = 'artifacts/site-tools';
const input = `${tools}/input`;
// The output folders of these projects together contain every package's assembly.
const topProjects = ['src/Blazor', 'src/Node', 'extensions/EntityFrameworkCore'];

/**
 * @param {string} folder
 * @param {string} program
 * @param {string[]} args
 */
function run(folder, program, ...args) {
  execFileSync(program, args, { cwd: folder, stdio: 'inherit' });
}

function installTools() {
  cpSync('build/site', tools, { recursive: true });
  execSync('npm ci --ignore-scripts --no-audit --no-fund --prefer-offline', { cwd: tools, stdio: 'inherit' });
  run(tools, 'dotnet', 'tool', 'restore');
}

/**
 * @param {string} from
 * @param {RegExp} names
 * @param {string} to
 */
function copyFiles(from, names, to) {
  if (!existsSync(from)) throw new Error(`${from} does not exist: run without --no-build.`);
  for (const name of readdirSync(from)) {
    if (names.test(name)) cpSync(`${from}/${name}`, `${to}/${name}`);
  }
}

/**
 * XML comments name pages of the manual by their paths. On the site, those become links.
 * @param {string} folder
 */
function linkCommentsToManual(folder) {
  for (const name of readdirSync(folder).filter(file => /^Hhs\..*\.xml$/.test(file))) {
    const comments = readFileSync(`${folder}/${name}`, 'utf8');
    const linked = comments.replace(/(docs\/[\w/-]+\.md)(#[\w-]+)?/g, (text, page, anchor = '') => `<a href="../../${pagePath(page)}${anchor}">${text}</a>`);
    writeFileSync(`${folder}/${name}`, linked);
  }
}

/** @param {string[]} options */
function build(options) {
  for (const folder of [input, 'artifacts/site']) rmSync(folder, { recursive: true, force: true });
  copyPages(`${input}/pages`);
  cpSync('src/Tab/wwwroot/playground/icon.svg', `${input}/pages/icon.svg`);
  installTools();

  for (const project of topProjects) {
    if (!options.includes('--no-build')) run('.', 'dotnet', 'build', project);
    copyFiles(`${project}/bin/Debug/net11.0`, /\.(dll|xml)$/, `${input}/assemblies`);
  }
  linkCommentsToManual(`${input}/assemblies`);
  writeDotnetIndex(`${input}/pages`);
  copyFiles('src/Tab/wwwroot', /\.d\.ts$/, `${input}/declarations`);
  run(tools, process.execPath, 'node_modules/typedoc/bin/typedoc');
  writeNavigation(`${input}/pages`, `${input}/javascript-navigation.json`);
  run(tools, 'dotnet', 'docfx', '--warningsAsErrors');

  console.log('The site is in artifacts/site.');
  if (options.includes('--serve')) run(tools, 'dotnet', 'docfx', 'serve', '../site', '--hostname', '127.0.0.1');
}

const options = process.argv.slice(2);
if (options.some(option => !['--no-build', '--serve'].includes(option))) {
  console.error(usage);
  process.exit(2);
}
process.chdir(fileURLToPath(new URL('../..', import.meta.url)));
try {
  build(options);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
