# A tag such as v0.10.0 publishes the packages and the site, if all checks pass. CONTRIBUTING.md says what the owner sets up once.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
concurrency: release
jobs:
  checks:
    uses: ./.github/workflows/checks.yml
    with:
      all: true
  build:
    needs: checks
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: ./actorudp release
        env:
          ReleaseTag: ${{ github.ref_name }}
      - run: dotnet run --project Hosts/Site
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: artifacts/release
          if-no-files-found: error
      - uses: actions/upload-pages-artifact@v5
        with:
          path: artifacts/site/html
  # First, because the packages link to it.
  site:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@v5
  # Only this job has the key, and it runs no code of the repository.
  packages:
    needs: site
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: nuget
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: packages
      - run: dotnet nuget push "*/*.nupkg" --source https://api.nuget.org/v3/index.json --api-key "$KEY" --skip-duplicate
        env:
          KEY: ${{ secrets.NUGET_API_KEY }}
      - run: gh release create "$GITHUB_REF_NAME" ./*/*.nupkg ./*/SHA256SUMS --notes-file ./*/release-notes.md --verify-tag
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
