// Draws the current view, one drawing at a time. All requests that arrive meanwhile cause one more drawing.
import { patchPage } from './drafts.js';
import { beginDrawing } from './edits.js';
import { showError } from './errors.js';

/** An outdated drawing can mix two states, so it is skipped. This limit keeps a stream of changes from freezing the page. */
const SkippedMax = 3;

const root = /** @type {HTMLElement} */ (document.getElementById('page'));
/** @type {(() => Promise<HTMLElement>) | undefined} */
let view;
let drawing = Promise.resolve();
let isRequested = false;
let isUserWaiting = false;
let skipped = 0;
/** @type {(() => unknown)[]} */
const afterNext = [];

/** @param {() => Promise<HTMLElement>} next Returns an element whose children are the whole page. */
export function show(next) {
  view = next;
  isUserWaiting = true;
  redraw();
}

/** @param {() => unknown} work Runs once, when the next drawing is in the page. */
export function afterDrawing(work) {
  afterNext.push(work);
}

export function redraw() {
  if (isRequested) return;
  isRequested = true;
  drawing = drawing.then(draw).catch(showError);
}

async function draw() {
  isRequested = false;
  if (!view) return;
  const canSkip = !isUserWaiting && skipped < SkippedMax;
  isUserWaiting = false;
  beginDrawing();
  const wanted = await view();
  if (isRequested && canSkip) {
    skipped++;
    return;
  }
  skipped = 0;
  patchPage(root, wanted);
  for (const work of afterNext.splice(0)) work();
}
