// Notices a new login while the app's server redirects the page's requests. Source: docs/protocol/login.md.

const TimeoutMs = 5000;

/** Polls a route that starts no challenge. Each OpenID Connect challenge sets cookies, until the server refuses the headers as too large. */
export class LoginProbe {
  #url;
  #lastLogin = '';
  #isRedirected = false;

  /** @param {string} server The address of `MapHhs`. */
  constructor(server) { this.#url = `${server}/hhs-login`; }

  /** @returns {Promise<boolean>} Whether the browser has a login that no earlier call has reported. */
  async hasNewLogin() {
    if (this.#isRedirected) return false;
    try {
      const response = await fetch(this.#url, { cache: 'no-store', redirect: 'manual', signal: AbortSignal.timeout(TimeoutMs) });
      this.#isRedirected = response.type === 'opaqueredirect';   // a proxy or an older server challenges this route, too
      const { login } = await response.json();
      const isNew = !!login && login !== this.#lastLogin;
      this.#lastLogin = login;
      return isNew;
    } catch {
      return false;
    }
  }
}
