// The part that every group's app has in common. An app imports only this file, and passes its own screens to `start`.
// group-app.d.ts declares what apps may use, and .ci/check-scripts compares it with this code.
export { button, field, folded, form } from './group-app/controls.js';
export { h, text } from './group-app/dom.js';
export { itemHistory } from './group-app/item-history.js';
export { moveButtons } from './group-app/ordering.js';
export { attach, photoField, picture } from './group-app/photos.js';
export { sharedText } from './group-app/shared-text.js';
export { start } from './group-app/start.js';

/** @typedef {import('./group-app/start.js').App} App */
/** @typedef {import('./group-app/group.js').Group} Group */
