// What the server has written into the page.

/** @param {string} name */
const meta = name => document.querySelector(`meta[name="${name}"]`)?.getAttribute('content') ?? '';

export const title = document.title;

/** The relay's address, as `KEY@URL`. */
export const relay = meta('hhs-relay');
