// Splices of a text: [{ index, removed, inserted }], ascending, in UTF-16 units of the text before them.

/** The text after them. */
export function applied(text, splices) {
  let result = '', end = 0;
  for (const { index, removed, inserted } of splices) {
    result += text.slice(end, index) + inserted;
    end = index + removed;
  }
  return result + text.slice(end);
}

/** Where an index is after them. It stays before what is inserted at it, unless it sticks to the next character. */
export function moved(place, splices, sticksToNext = false) {
  let shift = 0;
  for (const { index, removed, inserted } of splices) {
    if (place < index || (place === index && (removed > 0 || !sticksToNext))) break;
    if (place < index + removed) return index + shift;
    shift += inserted.length - removed;
  }
  return place + shift;
}

/** Splices of one text, moved over others of the same text. None of them may touch another. */
export const movedOver = (splices, others) => splices.map(splice => ({ ...splice, index: moved(splice.index, others) }));

/** Whether one of them overlaps one of the others, or borders on it. */
export const touch = (splices, others) =>
  splices.some(one => others.some(other => one.index <= other.index + other.removed && other.index <= one.index + one.removed));

/** The one splice that leads from a text to another. In "aaa" only the caret tells which "a" is new: the splice ends there, or later. */
export function difference(before, after, caret = 0) {
  const most = Math.min(before.length, after.length);
  let start = 0, end = 0;
  while (end < Math.min(most, after.length - caret) && before[before.length - 1 - end] === after[after.length - 1 - end]) end++;
  while (start < most - end && before[start] === after[start]) start++;
  while (end < most - start && before[before.length - 1 - end] === after[after.length - 1 - end]) end++;
  // Two emoji can have one half in common.
  if (start > 0 && isHigh(before[start - 1])) start--;
  if (end > 0 && isLow(before[before.length - end])) end--;
  return { index: start, removed: before.length - start - end, inserted: after.slice(start, after.length - end) };
}

/** Splices, with one more that was made in the text after them. `text` is the text after all. */
export function composed(splices, next, text) {
  const before = [], after = [];
  let from = next.index, to = next.index + next.removed;   // the stretch that changes, in the text between
  let shift = 0, shiftBefore = 0, shiftWithin = 0;
  for (const splice of splices) {
    const start = splice.index + shift, end = start + splice.inserted.length, growth = splice.inserted.length - splice.removed;
    shift += growth;
    if (end < next.index) {
      before.push(splice);
      shiftBefore += growth;
    } else if (start > next.index + next.removed) {
      after.push(splice);
    } else {
      [from, to] = [Math.min(from, start), Math.max(to, end)];
      shiftWithin += growth;
    }
  }
  const joined = { index: from - shiftBefore, removed: to - from - shiftWithin, inserted: text.slice(from, to + next.inserted.length - next.removed) };
  return [...before, ...(joined.removed > 0 || joined.inserted ? [joined] : []), ...after];
}

const isHigh = unit => unit >= '\ud800' && unit <= '\udbff';
const isLow = unit => unit >= '\udc00' && unit <= '\udfff';
