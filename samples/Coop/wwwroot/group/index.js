// The part that every group's app has in common. An app imports only this file, and passes its own screens to `start`.
export { button, field, folded, form } from './controls.js';
export { h, text } from './dom.js';
export { Group } from './group.js';
export { attach, photoField, picture } from './photos.js';
export { start } from './start.js';

/** @typedef {import('./group.js').Operation} Operation */
