// Runs the self-test, and shows its report. The results cross the reload in history.state, which works even where site data is blocked.
import { h } from './dom.js';
import { Checks } from './self-test-checks.js';

/** @typedef {{ name: string, outcome: 'passed' | 'failed', details: string }} Result */

const TimeoutMs = 180_000;   // the first check downloads the runtime

/** @type {{ runId: string, results?: Result[] }} */
const { runId, results = [] } = history.state ?? { runId: crypto.getRandomValues(new Uint32Array(2)).join('-') };
const checks = new Checks(runId);
const element = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));

if (results.length === 0) runBeforeReload();
else runAfterReload();

async function runBeforeReload() {
  if (history.state) await checks.deleteStore().catch(reportError);   // of a run that the user has interrupted
  history.replaceState({ runId }, '');
  await run('Open a store', () => checks.openStore());
  await run('Write', () => checks.writeItems());
  await run('Attach a file', () => checks.attachFile());
  history.replaceState({ runId, results }, '');
  location.reload();   // the store is still open, as when a user leaves an app
}

async function runAfterReload() {
  history.replaceState({ runId }, '');
  results.forEach(showResult);
  await run('Read after reload', () => checks.readBack());
  await run('Delete the store', () => checks.deleteStore());
  await run('Sync two peers', () => checks.syncTwoPeers());
  showReport();
}

/**
 * @param {string} name
 * @param {() => Promise<string>} check
 */
async function run(name, check) {
  element('status').textContent = `Running: ${name}`;
  const began = performance.now();
  const timeout = new Promise((_, reject) => setTimeout(reject, TimeoutMs, new Error(`no result after ${TimeoutMs / 1000} seconds`)));
  /** @type {Result} */
  const result = await Promise.race([check(), timeout]).then(
    details => ({ name, outcome: 'passed', details: `${details}, ${Math.round(performance.now() - began)}\u00a0ms` }),
    error => ({ name, outcome: 'failed', details: `${error}` }));
  results.push(result);
  showResult(result);
}

/** @param {Result} result */
function showResult({ name, outcome, details }) {
  element('results').append(h('tr', {}, h('td', {}, name), h('td', { class: outcome }, outcome), h('td', {}, details)));
}

function showReport() {
  const failures = results.filter(({ outcome }) => outcome === 'failed').length;
  element('status').textContent = failures === 0 ? 'All checks passed' : `${failures} of ${results.length} checks failed`;
  const report = /** @type {HTMLTextAreaElement} */ (element('report'));
  report.value = [
    '| Check | Result | Details |',
    '|---|---|---|',
    ...results.map(({ name, outcome, details }) => `| ${name} | ${outcome} | ${details.replace(/[|\n]/g, ' ')} |`),
    `| Browser | | ${navigator.userAgent} |`,
    `| Secure context | | ${isSecureContext} |`,
  ].join('\n');
  element('copy').onclick = async () => {
    report.select();
    const isCopied = await navigator.clipboard?.writeText(report.value).then(() => true, () => false);
    element('copy').textContent = isCopied ? 'Copied' : 'Copy the selected text';
  };
  element('again').onclick = () => location.reload();
  element('finished').hidden = false;
}
