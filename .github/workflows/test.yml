name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch: # the same parts as at night

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ./test ${{ matrix.level }}
    strategy:
      fail-fast: false
      matrix:
        level: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request') && '["full"]'
          || '["all modules", "all clusters", "all stores", "all kills", "all kubernetes", "all windows", "all rest"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container:
      # The tests install packages of Debian 12, and create network namespaces, mounts and containers as root.
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Install the compilers and Python
        run: |
          micromamba create -y -p /opt/tools -c conda-forge openjdk=25 python=3.15 pip gcc=16
          ln -sf gcc /opt/tools/bin/cc
          echo /opt/tools/bin >> "$GITHUB_PATH"
      - uses: actions/setup-go@v7
        if: startsWith(matrix.level, 'all ')
        with:
          go-version-file: dkron-agent/src/test/go/go.mod
          cache: false
      - name: Test
        run: |
          export HOME=/root # Java ignores the runner's HOME, and must find what the scripts install
          git config --global --add safe.directory "$PWD"
          ./test ${{ matrix.level }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports of ${{ matrix.level }}
          path: |
            target/test.log
            **/target/*-reports
            dkron-tests/target/screenshots
