// A three-way merge of texts by lines. Unlike diff3, it merges changes of neighbouring lines, because each line of a list stands for itself.

/** @typedef {'mine' | 'theirs' | 'both'} Choice */
/** @typedef {{ start: number, end: number, lines: string[] }} Change It replaces the base's lines from `start` to before `end`. */

/** Bounds the table of the comparison. Beyond it, no common lines are searched between the first and the last difference. */
const CellsMax = 4_000_000;

/**
 * @param {string} base The text with which both sides began.
 * @param {string} mine
 * @param {string} theirs
 * @param {Choice} [choice] Decides the lines that both sides have changed.
 * @returns {string | null} Null if there are such lines, and no choice.
 */
export function mergeLines(base, mine, theirs, choice) {
  const lines = linesOf(base);
  const [own, other] = [mine, theirs].map(text => changesOf(lines, linesOf(text)));
  const merged = [];
  for (const { start, end, changes } of regionsOf([...own, ...other])) {
    const [myChanges, theirChanges] = [own, other].map(side => changes.filter(change => side.includes(change)));
    const [myLines, theirLines] = [myChanges, theirChanges].map(side => applied(lines, side, start, end));
    const isConflict = myChanges.length > 0 && theirChanges.length > 0 && myLines.join('\n') !== theirLines.join('\n');
    if (isConflict && !choice) return null;
    const onlyChanged = myChanges.length > 0 ? 'mine' : 'theirs';
    const versions = { mine: myLines, theirs: theirLines, both: [...theirLines, ...myLines] };
    merged.push({ start, end, lines: versions[isConflict && choice ? choice : onlyChanged] });
  }
  return applied(lines, merged, 0, lines.length).join('\n');
}

/** @param {string} text */
const linesOf = text => text === '' ? [] : text.split('\n');

/**
 * Groups the changes that overlap, or that insert at the same place.
 * @param {Change[]} changes
 */
function regionsOf(changes) {
  /** @type {{ start: number, end: number, changes: Change[] }[]} */
  const regions = [];
  for (const change of changes.sort((one, other) => one.start - other.start || one.end - other.end)) {
    const last = regions.at(-1);
    if (last && (change.start < last.end || change.end === last.start)) {
      last.end = Math.max(last.end, change.end);
      last.changes.push(change);
    } else {
      regions.push({ start: change.start, end: change.end, changes: [change] });
    }
  }
  return regions;
}

/**
 * The base's lines from `start` to before `end`, with the changes among them.
 * @param {string[]} base
 * @param {Change[]} changes
 * @param {number} start
 * @param {number} end
 */
function applied(base, changes, start, end) {
  const parts = changes.flatMap((change, index) => [base.slice(changes[index - 1]?.end ?? start, change.start), change.lines]);
  return [...parts, base.slice(changes.at(-1)?.end ?? start, end)].flat();
}

/**
 * @param {string[]} base
 * @param {string[]} edited
 * @returns {Change[]}
 */
function changesOf(base, edited) {
  const shorter = Math.min(base.length, edited.length);
  let head = 0, tail = 0;
  while (head < shorter && base[head] === edited[head]) head++;
  while (head + tail < shorter && base.at(-1 - tail) === edited.at(-1 - tail)) tail++;
  const [before, after] = [base, edited].map(lines => lines.slice(head, lines.length - tail));

  const changes = [];
  let [start, from] = [0, 0];
  for (const [end, to] of [...commonLines(before, after), [before.length, after.length]]) {
    if (end > start || to > from) changes.push({ start: head + start, end: head + end, lines: after.slice(from, to) });
    [start, from] = [end + 1, to + 1];
  }
  return changes.flatMap(change => byLine(base, change));
}

/**
 * If a change keeps the number of lines, each line replaces one. So a conflict about one of them leaves the others alone.
 * @param {string[]} base
 * @param {Change} change
 * @returns {Change[]}
 */
function byLine(base, change) {
  const { start, end, lines } = change;
  if (lines.length !== end - start) return [change];
  return lines.flatMap((line, index) => line === base[start + index] ? [] : [{ start: start + index, end: start + index + 1, lines: [line] }]);
}

/**
 * The longest common subsequence, as pairs of indexes.
 * @param {string[]} one
 * @param {string[]} other
 */
function commonLines(one, other) {
  if (one.length * other.length > CellsMax) return [];
  const lengths = Array.from({ length: one.length + 1 }, () => new Uint16Array(other.length + 1));
  for (let i = one.length - 1; i >= 0; i--) {
    for (let j = other.length - 1; j >= 0; j--) {
      lengths[i][j] = one[i] === other[j] ? lengths[i + 1][j + 1] + 1 : Math.max(lengths[i + 1][j], lengths[i][j + 1]);
    }
  }
  const pairs = [];
  for (let i = 0, j = 0; i < one.length && j < other.length;) {
    if (one[i] === other[j]) pairs.push([i++, j++]);
    else if (lengths[i + 1][j] >= lengths[i][j + 1]) i++;
    else j++;
  }
  return pairs;
}
