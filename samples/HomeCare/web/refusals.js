// The refusals that a carer can cause here, by their codes. The manual lists all codes in docs/rows/refusals.md.
const spanish = new Map([
  ['conflict', 'Otra persona ha cambiado este dato.'],
  ['duplicate', 'Este cliente ya tiene una visita a esa hora.'],
  ['gone', 'Este registro se ha eliminado, o ya no es suyo.'],
  ['reference-gone', 'El cliente o la visita se ha eliminado, o ya no es suyo.'],
  ['too-long', 'El texto es demasiado largo.'],
]);

/**
 * Translates the reason of a rejected write. An unknown code, and a text from the server's own rules, stay in English.
 * @param {{ code?: string, reason: string }} write
 * @returns {string}
 */
export function inSpanish({ code, reason }) {
  return spanish.get(code) ?? reason;
}
