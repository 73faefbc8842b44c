# Stages and checks a release. The owner then uploads the bundle to Maven Central; see RELEASING.md.
name: Release

on:
  workflow_dispatch:
    inputs:
      version:
        description: The version to stage, such as 1.0.0
        required: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The released commit is built from the history.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: sudo apt-get update && sudo apt-get install --yes redis-server nginx-light prometheus gnumeric
      - name: Free the ports that the examples use
        run: sudo systemctl stop redis-server nginx prometheus
      - run: .ci/run --all

  stage:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    environment: release
    env:
      VERSION: ${{ inputs.version }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Stage the release twice, and compare the jars
        env:
          ASHLAR_PROJECT_URL: ${{ github.server_url }}/${{ github.repository }}
          ASHLAR_GROUP_ID: ${{ vars.ASHLAR_GROUP_ID }}
          ASHLAR_DEVELOPER_NAME: ${{ vars.ASHLAR_DEVELOPER_NAME }}
          ASHLAR_DEVELOPER_EMAIL: ${{ vars.ASHLAR_DEVELOPER_EMAIL }}
          ASHLAR_SIGNING_KEY: ${{ vars.ASHLAR_SIGNING_KEY }}
          ASHLAR_SIGNING_PASSPHRASE: ${{ secrets.ASHLAR_SIGNING_PASSPHRASE }}
          ASHLAR_PRIVATE_KEY: ${{ secrets.ASHLAR_PRIVATE_KEY }}
        run: |
          gpg --batch --import <<< "$ASHLAR_PRIVATE_KEY"
          unset ASHLAR_PRIVATE_KEY
          .ci/release/stage "$VERSION"
          mv target/release target/first-build
          .ci/release/stage "$VERSION"
          .ci/release/verify target/release/repository target/first-build/repository
      - run: .ci/consumer/use "$VERSION" readmes gradle --repository target/release/repository
      - uses: actions/upload-artifact@v4
        with:
          name: bundle
          path: target/release/*-bundle.zip
          if-no-files-found: error
