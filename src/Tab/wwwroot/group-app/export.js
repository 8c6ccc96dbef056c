// Saves the group's present contents as one unencrypted JSON file.
import { download } from './controls.js';

/** @import { Attachment } from '../hhs.js' */
/** @import { Group } from './group.js' */

const FilesAtOnce = 4;

/**
 * The property `files` has a data URL for each attachment's id.
 * @param {Group} group
 * @param {string} name
 * @param {{ withFiles: boolean }} options
 */
export async function exportGroup(group, name, { withFiles }) {
  const exportedAt = new Date().toISOString();
  const members = group.members.map(({ person, right }) => ({ person, right, name: group.nameOf(person) }));
  const maps = await group.space.read();
  const wanted = withFiles ? attachmentsIn(maps) : [];
  const files = await readFiles(group, wanted);

  // The files are appended as blobs, because together they can exceed the longest string.
  const start = JSON.stringify({ exportedAt, rules: JSON.parse(group.rules), members, maps }, null, 2).slice(0, -'\n}'.length);
  const parts = [start, ',\n  "files": {\n', ...files.flatMap(file => [',\n', file]).slice(1), '\n  }\n}\n'];
  download(new File(parts, `${name}-${exportedAt.slice(0, 10)}.json`, { type: 'application/json' }));
  if (files.length < wanted.length) throw new Error(`The export has ${files.length} of ${wanted.length} files. The others could not be downloaded.`);
}

/**
 * @param {Group} group
 * @param {Attachment[]} wanted
 * @returns {Promise<Blob[]>} A JSON property for each file that could be read.
 */
async function readFiles({ hhs }, wanted) {
  /** @param {Attachment} file */
  async function read(file) {
    const url = await toDataUrl(await hhs.blob(file));
    return new Blob([`    ${JSON.stringify(file.attachment)}: ${JSON.stringify(url)}`]);
  }

  const files = [];
  for (let at = 0; at < wanted.length; at += FilesAtOnce) {
    files.push(...await Promise.all(wanted.slice(at, at + FilesAtOnce).map(file => read(file).catch(() => null))));
  }
  return files.filter(file => file !== null);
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
