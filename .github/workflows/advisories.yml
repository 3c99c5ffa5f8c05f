# Known vulnerabilities in what Hearth ships: before each release, and weekly, since most are found afterwards.
name: Advisories

on:
  workflow_call:
  workflow_dispatch:
  schedule:
    - cron: "17 5 * * 1"

permissions:
  contents: read

jobs:
  dependencies:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Crates
        run: |
          cargo install --locked cargo-audit
          # This timing attack on the rsa crate needs it to sign or decrypt. Hearth only generates keys with it; ring signs.
          cargo audit --ignore RUSTSEC-2023-0071
      - name: npm packages
        if: ${{ !cancelled() }}
        run: npm --prefix ui-api/dashboard audit --omit=dev

  programs:
    runs-on: ubuntu-24.04
    # Only their makers can fix these, and waiting for them must not hold back a fix of Hearth.
    continue-on-error: ${{ github.ref_type == 'tag' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Caddy, restic and runc
        run: |
          agent/package/programs amd64 "$RUNNER_TEMP/programs"
          status=0
          for program in caddy restic runc; do
            go run golang.org/x/vuln/cmd/govulncheck@latest -mode=binary "$RUNNER_TEMP/programs/lib/$program" || status=1
          done
          exit "$status"
