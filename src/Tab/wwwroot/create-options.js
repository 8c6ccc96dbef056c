// Checks those options of the creating calls that never reach the runtime. CreateOptionTable.cs checks all others.
// Released pages pass options that have no effect, so one is refused only if it asks for a protection.

import { HhsError } from './link.js';

/**
 * Returns a copy of an app's options. Leaves out, with a warning, those that the call's own arguments would overwrite.
 * @param {unknown} options
 * @param {Record<string, unknown>} own The arguments of the call, such as its `name`. An option may repeat one.
 * @returns {Record<string, unknown>}
 */
export function checkedOptions(options, own) {
  if (options === undefined || options === null) return {};
  if (typeof options !== 'object' || Array.isArray(options)) {
    report('the options are to be an object, such as { private: true }', typeof options === 'string' && Protection.test(options));
    return {};
  }
  /** @type {Record<string, unknown>} */
  const given = { ...options };
  for (const name of OwnArguments) {
    if (given[name] !== undefined && given[name] !== own[name]) report(`'${name}' is not an option of this call`, false);
    delete given[name];
  }
  if (canBeRules(given.rules)) report("'rules' is for a group: call hhs.group", true);
  if (given.rules) report("'rules' is not an option of this call", false);
  delete given.rules;
  return given;
}

/**
 * The server creates its collections, so no option of a new object can apply to one.
 * @param {string} collection
 * @param {Record<string, unknown>} options
 */
export function checkForServer(collection, options) {
  const problem = `is not an option of '${collection}', which your server creates and protects. For an object of this store, add { local: true }`;
  for (const [name, value] of Object.entries(options)) {
    if (value && name !== 'withItems') report(`'${name}' ${problem}`, Protection.test(name));
  }
}

/**
 * A family only reads the server's maps, so ignoring `local` sends no data to the server.
 * @param {string} family
 * @param {Record<string, unknown>} options
 */
export function checkForFamily(family, options) {
  const problem = `is not an option of '${family}', whose maps your server creates and protects. Leave it out`;
  for (const [name, value] of Object.entries(options)) {
    if (!value || name === 'version' || name === 'compareAs') continue;
    report(`'${name}' ${problem}`, name !== 'local' && Protection.test(name));
  }
}

/**
 * Returns false for values that an app has under this name for its own use, such as the validators of a form.
 * @param {unknown} value
 */
function canBeRules(value) {
  if (!value || Array.isArray(value)) return false;
  return typeof value === 'string' || typeof value === 'object';
}

/**
 * @param {string} message
 * @param {boolean} isRefused
 */
function report(message, isRefused) {
  if (isRefused) throw new HhsError('InvalidOperation', message);
  console.warn(`hhs: ${message}`);
}

// The options that limit who reads or writes. The first alternative also matches misspellings of 'private'.
const Protection = /^((is_?)?p[rivate]{5,7}|encrypt(ed)?|governed_?by|local|requires|rules)$/i;
const OwnArguments = ['id', 'isMap', 'isOfServer', 'name', 'path', 'stamps', 'step', 'type'];
