// Checks those options of the creating calls that never reach the runtime. CreateOptionTable.cs checks all others.

import { HhsError } from './link.js';

/**
 * Returns a copy of an app's options. Refuses those that the call's own arguments would overwrite.
 * @param {unknown} options
 * @param {Record<string, unknown>} own The arguments of the call, such as its `name`. An option may repeat one.
 * @returns {Record<string, unknown>}
 */
export function checkedOptions(options, own) {
  if (options === undefined || options === null) return {};
  if (typeof options !== 'object' || Array.isArray(options)) throw invalid('the options are to be an object, such as { private: true }');
  /** @type {Record<string, unknown>} */
  const given = { ...options };
  for (const name of OwnArguments) {
    if (given[name] !== undefined && given[name] !== own[name]) throw invalid(`'${name}' is not an option of this call`);
    delete given[name];
  }
  return given;
}

/**
 * The server creates its collections, so no option of a new object can apply to one.
 * @param {string} collection
 * @param {Record<string, unknown>} options
 * @param {string[]} allowed The options that the call reads itself.
 */
export function refuseForServer(collection, options, allowed) {
  const isUnset = (/** @type {string} */ name) => [undefined, null, false].some(value => value === options[name]) || (name === 'invitation' && !options[name]);
  const refused = Object.keys(options).find(name => !allowed.includes(name) && !isUnset(name));
  if (refused === undefined) return;
  throw invalid(`'${refused}' is not an option of '${collection}', which your server creates and protects. For an object of this store, add { local: true }`);
}

/** @param {string} message */
const invalid = message => new HhsError('InvalidOperation', message);

const OwnArguments = ['id', 'isMap', 'isOfServer', 'name', 'path', 'stamps', 'step', 'type'];
