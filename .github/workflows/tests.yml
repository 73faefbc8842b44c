name: Tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  ci-tier:
    name: Longer tests, linters and coverage
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The released commit is built from the history.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: sudo apt-get update && sudo apt-get install --yes redis-server nginx-light prometheus gnumeric
      - run: .ci/run

  platforms:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: sudo apt-get update && sudo apt-get install --yes redis-server
        if: runner.os == 'Linux'
      - run: brew install valkey
        if: runner.os == 'macOS'
      - run: ./mvnw -B verify

  # The other modules start PostgreSQL, which does not run as the runner's administrator.
  windows:
    name: The stable libraries on Windows
    runs-on: windows-2025
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Test the stable libraries, but not the testkit that they need
        run: |
          libraries=cache,resilience,loadbalancer,storage-btree,storage-lsm,rpc,raft,distributed-kv,capacity
          tests=$(printf 'io/ashlar/%s/**/*Test.java\n' cache resilience loadbalancer storage rpc raft kv capacity network | paste -sd, -)
          ./mvnw -B --fail-at-end verify -pl "$libraries" -am -Dashlar.tests="$tests"
