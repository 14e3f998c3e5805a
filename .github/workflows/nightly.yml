name: Nightly tests

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "names=$(.ci/nightly --list | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"
  test:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test builds an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      # Installs the test programs that Ubuntu does not package.
      - uses: mamba-org/setup-micromamba@v2
      - name: Run as root, which the tests with network partitions and disk faults need
        run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" .ci/nightly ${{ matrix.part }}
      - name: Upload test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.part }}
          path: "**/target/*-reports/"
