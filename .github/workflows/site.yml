# Builds the manual with its API references, and publishes that of main on GitHub Pages. CONTRIBUTING.md names the setting that this needs.
name: Site

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# The group covers the build too. Otherwise a slow build of an older commit could replace the newer site.
concurrency: site-${{ github.ref }}

env:
  NuGetAudit: true   # a package with a known vulnerability fails the restore

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: node build/site/build.mjs
      - uses: actions/upload-pages-artifact@v5
        with:
          path: artifacts/site

  publish:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v5
