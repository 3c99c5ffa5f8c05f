# Runs every part of `testbed/test --long`. docs/develop/contributing.md names the variable that it needs.
name: Long tests

on:
  workflow_dispatch:
  schedule:
    - cron: "23 1 * * 6"

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  images:
    uses: ./.github/workflows/images.yml

  build:
    runs-on: ubuntu-24.04
    container:
      image: rust:1-bookworm
      options: --privileged --volume /var/lib/docker
    outputs:
      parts: ${{ steps.parts.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The package of the last release is built from the history.
          fetch-depth: 0
      - name: Build
        run: |
          chown -R root: .
          testbed/test --long --build
          # An archive keeps the times of the files, by which cargo knows that they are built.
          apt-get install --yes zstd
          tar --create --zstd --file "$RUNNER_TEMP/build.tar.zst" .
      - id: parts
        run: echo "parts=[$(python3 -B testbed/runner/parts.py names | sed 's/.*/"&"/' | paste -sd,)]" >>"$GITHUB_OUTPUT"
      - uses: actions/upload-artifact@v4
        with:
          name: build
          path: ${{ runner.temp }}/build.tar.zst
          compression-level: 0
          retention-days: 1

  part:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: rust:1-bookworm
      options: --init --privileged --volume /var/lib/docker --volume /dev:/dev
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.build.outputs.parts) }}
    env:
      PART: ${{ matrix.part }}
      CORPUS_URL: ${{ vars.CORPUS_URL }}
    steps:
      # The tests must start their own daemon: the runner's cannot reach this container's files or loopback registry.
      - name: Detach the runner's Docker socket
        run: umount /var/run/docker.sock && rm /var/run/docker.sock
      - uses: actions/download-artifact@v5
        with:
          name: build
          path: ${{ runner.temp }}
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Unpack the build and the corpus
        run: |
          apt-get update && apt-get install --yes zstd
          tar --extract --file "$RUNNER_TEMP/build.tar.zst" && rm "$RUNNER_TEMP/build.tar.zst"
          mkdir /srv/corpus
          # Without it, only the parts that need it fail.
          [ -z "$CORPUS_URL" ] || curl --fail --location "$CORPUS_URL" | tar --extract --gzip --directory /srv/corpus
      - name: Run the part
        run: HEARTH_CORPUS=/srv/corpus HEARTH_TEST_RECORD=$RUNNER_TEMP/$PART.jsonl testbed/test --long --part "$PART"
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: record-${{ matrix.part }}
          path: ${{ runner.temp }}/${{ matrix.part }}.jsonl

  summary:
    needs: part
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          pattern: record-*
          merge-multiple: true
          path: ${{ runner.temp }}/records
      - name: Summarise
        run: |
          export HEARTH_TEST_RECORD=$RUNNER_TEMP/record.jsonl
          cat "$RUNNER_TEMP"/records/*.jsonl >"$HEARTH_TEST_RECORD"
          # shellcheck disable=SC2266 # this is not the shell builtin "test"
          testbed/test --long --summary | sed 's/^/    /' | tee -a "$GITHUB_STEP_SUMMARY"
