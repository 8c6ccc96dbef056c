// Bundles the page into wwwroot/dist/app.js. The build calls it with the folder of hhs.js, which comes with Hhs.Hosting and not from npm.
import { resolve } from 'node:path';
import { build } from 'esbuild';

const hhs = process.argv[2];
await build({
  entryPoints: ['app.jsx'],
  outfile: '../wwwroot/dist/app.js',
  bundle: true,
  minify: true,
  format: 'esm',
  jsx: 'automatic',
  alias: { 'hhs-actors': resolve(hhs, 'hhs.js'), 'hhs-actors/react': resolve(hhs, 'react.js') },
  nodePaths: [resolve('node_modules')],   // the hooks import this app's React
});
