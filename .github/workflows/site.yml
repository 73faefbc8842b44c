name: Site

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: docs/site/build
      - uses: actions/upload-pages-artifact@v4
        with:
          path: target/site

  publish:
    # The owner decides when the site becomes public; see RELEASING.md.
    if: github.event_name == 'push' && vars.ASHLAR_PUBLISH_SITE == 'true'
    needs: build
    runs-on: ubuntu-24.04
    concurrency: pages
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@v4
