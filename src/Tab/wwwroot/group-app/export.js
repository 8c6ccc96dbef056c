// Saves the group's present contents as one unencrypted JSON file.
import { download } from './controls.js';
import { nameOf } from './summary.js';

/** @import { Attachment } from '../hhs.js' */
/** @import { Group } from './group.js' */

const FilesAtOnce = 4;
const NamesShown = 3;

/**
 * The property `files` has a data URL for each attachment's id. If a file cannot be read, `missing` names its item, and `files` has its preview.
 * @param {Group} group
 * @param {string} name
 * @param {{ withFiles: boolean }} options
 */
export async function exportGroup(group, name, { withFiles }) {
  const exportedAt = new Date().toISOString();
  const members = group.members.map(({ person, right }) => ({ person, right, name: group.nameOf(person) }));
  const maps = await group.space.read();
  const items = Object.entries(maps).flatMap(([map, ofMap]) => Object.entries(ofMap).map(([key, item]) => ({ map, key, item })));
  const wanted = withFiles ? items.flatMap(place => attachmentsIn(place.item).map(file => ({ ...place, file }))) : [];
  const originals = await readFiles(group, wanted.map(({ file }) => file));
  const lacking = wanted.filter((_, index) => originals[index] === null);
  const previews = await readFiles(group, lacking.flatMap(({ file }) => attachmentsIn(file.preview)));
  const files = [...originals, ...previews].filter(file => file !== null);
  const missing = lacking.map(({ map, key, item, file }) => ({ map, key, name: nameOf(/** @type {any} */ (item)), attachment: file.attachment }));

  // The files are appended as blobs, because together they can exceed the longest string.
  const start = JSON.stringify({ exportedAt, rules: JSON.parse(group.rules), members, maps, missing }, null, 2).slice(0, -'\n}'.length);
  const parts = [start, ',\n  "files": {\n', ...files.flatMap(file => [',\n', file]).slice(1), '\n  }\n}\n'];
  download(new File(parts, `${name}-${exportedAt.slice(0, 10)}.json`, { type: 'application/json' }));
  if (lacking.length === 0) return;
  const names = missing.slice(0, NamesShown).map(one => `“${one.name || one.map}”`).join(', ');
  const advice = group.isOnline ? 'Ask the managers and their authors to open the app, and export again.' : 'Export again when you are online.';
  throw new Error(`The export lacks ${lacking.length} of ${wanted.length} files in full size, such as from ${names}. It names them all. ${advice}`);
}

/**
 * @param {Group} group
 * @param {Attachment[]} wanted
 * @returns {Promise<(Blob | null)[]>} A JSON property for each file, or null if it cannot be read.
 */
async function readFiles({ hhs, isOnline }, wanted) {
  /** @param {Attachment} file */
  async function read(file) {
    if (!isOnline && (await hhs.attachment(file)).here < file.size) return null;   // the library would wait for it
    const url = await toDataUrl(await hhs.blob(file));
    return new Blob([`    ${JSON.stringify(file.attachment)}: ${JSON.stringify(url)}`]);
  }

  const files = [];
  for (let at = 0; at < wanted.length; at += FilesAtOnce) {
    files.push(...await Promise.all(wanted.slice(at, at + FilesAtOnce).map(file => read(file).catch(() => null))));
  }
  return files;
}

/**
 * @param {any} value
 * @returns {Attachment[]}
 */
function attachmentsIn(value) {
  if (typeof value !== 'object' || value === null) return [];
  return typeof value.attachment === 'string' ? [value] : Object.values(value).flatMap(attachmentsIn);
}

/**
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
function toDataUrl(blob) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = reject;
    reader.readAsDataURL(blob);
  });
}
