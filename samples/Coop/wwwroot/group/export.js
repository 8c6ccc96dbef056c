// Saves the group's present contents as one unencrypted JSON file.
import { download } from './controls.js';

/** @import { Attachment } from '../hhs.js' */
/** @import { Group } from './group.js' */

/**
 * The property `files` has a data URL for each attachment's id, or null if the file could not be read.
 * @param {Group} group
 * @param {string} name
 * @param {{ withFiles: boolean }} options
 */
export async function exportGroup(group, name, { withFiles }) {
  const exportedAt = new Date().toISOString();
  const members = group.members.map(({ person, right }) => ({ person, right, name: group.nameOf(person) }));
  const maps = await group.space.values();
  /** @type {Map<string, string | null>} */
  const files = new Map();
  for (const file of withFiles ? attachmentsIn(maps) : []) {
    if (!files.get(file.attachment)) files.set(file.attachment, await group.hhs.blob(file).then(toDataUrl).catch(() => null));
  }
  const contents = { exportedAt, rules: JSON.parse(group.rules), members, maps, files: Object.fromEntries(files) };
  download(new File([JSON.stringify(contents, null, 2)], `${name}-${exportedAt.slice(0, 10)}.json`, { type: 'application/json' }));
  const missing = [...files.values()].filter(url => url === null).length;
  if (missing > 0) throw new Error(`The export lacks ${missing} of ${files.size} files, which could not be downloaded.`);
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
