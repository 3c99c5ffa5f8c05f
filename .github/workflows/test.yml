# Runs `.ci/run` on pull requests and on the main branch. It uses no secrets, so it also works for forks.
name: Tests

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: rust:1-bookworm
      options: --init --privileged --volume /var/lib/docker --volume /dev:/dev
    steps:
      # The tests must start their own daemon: the runner's cannot reach this container's files or loopback registry.
      - name: Detach the runner's Docker socket
        run: umount /var/run/docker.sock && rm /var/run/docker.sock
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Run the checks and tests
        run: |
          chown -R root: .
          .ci/run
      - uses: actions/upload-artifact@v4
        if: ${{ failure() }}
        with:
          name: logs
          path: |
            testbed/.run/*.log
            testbed/.run/results
          include-hidden-files: true
          retention-days: 7
