// Opens the co-op, and draws the page again after each change.
import { keepOffline, open } from '../hhs.js';
import relay from '../relay.js';
import { redraw, showError } from './controls.js';
import { Coop } from './coop.js';
import { patch } from './dom.js';
import { page } from './page.js';
import { enter } from './welcome.js';

const root = /** @type {HTMLElement} */ (document.getElementById('page'));
start().catch(showError);

async function start() {
  const hhs = await open({ store: 'coop', peers: [relay] });
  keepOffline().catch(showError);
  if (hhs.notKept) showError(`This browser does not keep your data: ${hhs.notKept}`);
  hhs.onCleared(() => location.reload());

  const space = await enter(hhs, root);
  const coop = new Coop(hhs, space);
  drawOnRequest(() => coop.refresh().then(() => page(coop)));
  addEventListener('hashchange', redraw);
  hhs.onPeers(redraw);
  space.onAccess(redraw);
  const changes = space.changes({ all: true })[Symbol.asyncIterator]();   // writes, seals and rollbacks
  while (!(await changes.next()).done) redraw();
}

/**
 * Draws one view at a time. All requests that arrive meanwhile cause one more drawing.
 * @param {() => Promise<HTMLElement>} view
 */
function drawOnRequest(view) {
  let drawing = Promise.resolve();
  let isRequested = false;
  addEventListener('redraw', () => {
    if (isRequested) return;
    isRequested = true;
    drawing = drawing.then(async () => {
      isRequested = false;
      const wanted = await view();
      if (!isRequested) patch(root, wanted);   // else it can mix the states before and after a change
    }).catch(showError);
  });
}
