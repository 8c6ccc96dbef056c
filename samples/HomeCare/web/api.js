/**
 * Calls an endpoint of the app, and fails unless it succeeds.
 * @param {string} method
 * @param {string} url
 * @param {{ token?: string, body?: object }} [options]
 * @returns {Promise<any>} The JSON of the answer, or null if it is empty.
 */
export async function call(method, url, { token, body } = {}) {
  const headers = { 'Content-Type': 'application/json', ...token && { Authorization: `Bearer ${token}` } };
  const answer = await fetch(url, { method, headers, body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(`${method} ${url} failed with ${answer.status}.`);
  return JSON.parse(await answer.text() || 'null');
}

/**
 * Logs in with the demo's public password. A real app gets its tokens from its own login.
 * @param {string} user A carer's id, or "office".
 * @returns {Promise<string>} A bearer token.
 */
export async function logIn(user) {
  const { password } = await call('GET', '/demo');
  return (await call('POST', '/login', { body: { user, password } })).accessToken;
}
