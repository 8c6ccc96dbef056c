/** @param {number} time In milliseconds since 1970. */
export const dayOf = time => new Date(time).toLocaleDateString([], { dateStyle: 'medium' });
