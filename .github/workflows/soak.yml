name: Soak

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-24.04
    outputs:
      list: ${{ steps.find.outputs.list }}
    steps:
      - uses: actions/checkout@v5
      - id: find
        name: Find the parts of the full check
        run: echo "list=$(.ci/run --list-parts | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  full-check:
    needs: parts
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.list) }}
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
      - run: .ci/run --part "$PART"
        env:
          PART: ${{ matrix.part }}

  modules:
    runs-on: ubuntu-24.04
    outputs:
      list: ${{ steps.find.outputs.list }}
    steps:
      - uses: actions/checkout@v5
      - id: find
        name: Find the modules that have tests
        run: echo "list=$(git ls-files '*/src/test/java/*Test.java' | jq -Rnc '[inputs | split("/src/")[0]] | unique')" >> "$GITHUB_OUTPUT"

  # Each module has its own job, because a job may run for at most six hours.
  soak:
    needs: modules
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        module: ${{ fromJSON(needs.modules.outputs.list) }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: sudo apt-get update && sudo apt-get install --yes redis-server nginx-light prometheus gnumeric
      - run: ./test-module "$MODULE" -B -Psoak -Dashlar.seed=fresh -Dashlar.excludedGroups=statistical
        env:
          MODULE: ${{ matrix.module }}
      # About one fresh seed in a thousand loses this comparison by chance, so it keeps its usual seeds.
      - run: ./test-module loadbalancer -B -Psoak -Dgroups=statistical
        if: matrix.module == 'loadbalancer'
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ strategy.job-index }}
          path: ${{ matrix.module }}/target/surefire-reports
