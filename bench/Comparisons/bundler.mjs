import { build } from 'esbuild'

// The page of the editors, bundled as an app would. `site` has the files of our npm package.
export async function bundle ({ site }) {
  const { outputFiles } = await build({
    entryPoints: ['editor.mjs'], bundle: true, format: 'esm', minify: true, write: false, nodePaths: ['node_modules'],
    alias: { 'hhs-actors': `${site}/hhs.js`, 'hhs-actors/codemirror': `${site}/codemirror.js` }
  })
  return { script: outputFiles[0].text }
}
