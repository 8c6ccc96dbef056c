# Publishes the packages and the image of a tag. CONTRIBUTING.md lists the secrets and variables.
# Each registry has a job of its own: it sees no other's secret, and can be run again alone.
# NuGet and npm use trusted publishing. Their settings name this file, so renaming it stops releases.
name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

env:
  NuGetAudit: true   # a package with a known vulnerability fails the restore
  HhsRequireBundle: true   # the packages are never made with an unbundled hhs.js

concurrency: release

defaults:
  run:
    shell: bash   # with pipefail

jobs:
  # A published version cannot be replaced, so all that can be checked is checked before the first upload.
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - name: All secrets and variables are set
        env:
          IS_SET: |
            NUGET_SOURCE ${{ vars.NUGET_SOURCE != '' }}
            NUGET_USER ${{ vars.NUGET_USER != '' }}
            IMAGE ${{ vars.IMAGE != '' }}
            REGISTRY_USER ${{ vars.REGISTRY_USER != '' }}
            REGISTRY_PASSWORD ${{ secrets.REGISTRY_PASSWORD != '' }}
        run: |
          if grep ' false$' <<<"$IS_SET"; then
            echo "These are not set: see CONTRIBUTING.md." >&2
            exit 1
          fi
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - name: The tag is on main, and names the version of its commit
        run: |
          # On another branch, another commit could have the same number.
          git merge-base --is-ancestor HEAD origin/main || { echo "The tag is not on main." >&2; exit 1; }
          version=$(dotnet msbuild src/Model -nologo -t:CountCommits -getProperty:PackageVersion)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag of this commit must be v$version." >&2; exit 1; }

  test:
    needs: check
    uses: ./.github/workflows/linux.yml

  # No secret is near the build, which runs code of other packages.
  pack:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0   # the number of commits is the version
          persist-credentials: false
      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Pack
        run: |
          dotnet pack
          rm "artifacts/hhs.${GITHUB_REF_NAME#v}.nupkg"   # the next command makes it again, with a package for each platform
          dotnet pack src/Node -p:CompileAhead=all
          ls "artifacts/hhs.${GITHUB_REF_NAME#v}.nupkg" "artifacts/hhs-actors-${GITHUB_REF_NAME#v}.tgz"
      - name: The npm package names this repository, as trusted publishing requires
        run: |
          url=$(tar -xzOf artifacts/hhs-actors-*.tgz package/package.json | jq -r .repository.url)
          [ "$url" = "git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git" ] || { echo "repository.url is $url." >&2; exit 1; }
      - name: Build the image, and start it
        run: |
          docker build --build-arg COMMIT="$(git rev-parse HEAD)" --build-arg COMMITS="$(git rev-list --count HEAD)" --tag hhs-actors .
          docker run --rm hhs-actors --version
          docker save --output artifacts/image.tar hhs-actors
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          if-no-files-found: error
          path: |
            artifacts/*.nupkg
            artifacts/*.tgz
            artifacts/image.tar

  nuget:
    needs: [test, pack]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - uses: actions/setup-dotnet@v6
        with:
          dotnet-version: 11.0.x
      - name: Exchange the job's identity token for a short-lived API key
        id: login
        uses: NuGet/login@v1
        with:
          user: ${{ vars.NUGET_USER }}
      - name: Push
        env:
          NUGET_SOURCE: ${{ vars.NUGET_SOURCE }}
          NUGET_API_KEY: ${{ steps.login.outputs.NUGET_API_KEY }}
        run: |
          push() { dotnet nuget push "$1" --source "$NUGET_SOURCE" --api-key "$NUGET_API_KEY" --skip-duplicate; }
          # The tool's package only leads to those of the platforms, so it comes last.
          tool="hhs.${GITHUB_REF_NAME#v}.nupkg"
          for package in *.nupkg; do
            [ "$package" = "$tool" ] || push "$package"
          done
          push "$tool"

  npm:
    needs: [test, pack]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Publish to npm's default registry
        run: |
          # An older npm ignores the identity token, and reports only a missing login.
          printf '%s\n' 11.5.1 "$(npm --version)" | sort --version-sort --check=quiet || { echo "Trusted publishing needs npm 11.5.1." >&2; exit 1; }
          npm publish "./hhs-actors-${GITHUB_REF_NAME#v}.tgz" --ignore-scripts

  image:
    needs: [test, pack]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions: {}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - name: Push
        env:
          IMAGE: ${{ vars.IMAGE }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker load --input image.tar
          docker login "${IMAGE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_PASSWORD"
          for tag in "${GITHUB_REF_NAME#v}" latest; do
            docker tag hhs-actors "$IMAGE:$tag"
            docker push "$IMAGE:$tag"
          done
