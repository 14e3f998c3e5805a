name: Nightly tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 355
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      # Installs the test programs that Ubuntu does not package.
      - uses: mamba-org/setup-micromamba@v2
      - name: Run as root, which the tests with network partitions and disk faults need
        run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" .ci/nightly
      - name: Upload test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: "**/target/*-reports/"
