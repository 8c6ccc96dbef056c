import { resolve } from 'node:path';
import { defineConfig } from 'vite';

// "dotnet run" copies the library here. It comes with Hhs.Hosting, and not from npm.
const hhs = resolve('../obj/hhs-actors');
const server = 'http://127.0.0.1:5090';

export default defineConfig({
  resolve: { alias: { 'hhs-actors/react': `${hhs}/react.js`, 'hhs-actors': `${hhs}/hhs.js` }, dedupe: ['react'] },
  build: { target: 'es2022' },
  server: { host: '127.0.0.1', proxy: { '/api': server, '/sync': { target: server, ws: true } } },
});
