# Publishes the release of a tag such as v1.2.3. docs/develop/releasing.md lists the variables and secrets.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

concurrency: release

jobs:
  advisories:
    uses: ./.github/workflows/advisories.yml

  images:
    uses: ./.github/workflows/images.yml

  release:
    needs: [advisories, images]
    # Whether a package that has failed stops the release is decided by agent/package/release.
    if: ${{ !cancelled() && needs.advisories.result == 'success' }}
    runs-on: ubuntu-24.04
    environment: release
    timeout-minutes: 180
    # The appliance is built on Debian, by mkosi, which mounts file systems.
    container:
      image: rust:1-trixie
      options: --privileged
    defaults:
      run:
        shell: bash
    env:
      HEARTH_RELEASE_URL: ${{ vars.RELEASE_URL }}
      HEARTH_RELEASE_OUT: target/releases
      HEARTH_RELEASE_KEYS: /run/release/keys
      DESTINATION: ${{ vars.RELEASE_DESTINATION }}
      RSYNC_RSH: ssh -i /run/release/ssh-key -o UserKnownHostsFile=/run/release/known-hosts -o BatchMode=yes
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Read the settings
        env:
          MANIFEST_KEY: ${{ secrets.RELEASE_MANIFEST_KEY }}
          APT_KEY: ${{ secrets.RELEASE_APT_KEY }}
          SSH_KEY: ${{ secrets.RELEASE_SSH_KEY }}
          KNOWN_HOSTS: ${{ vars.RELEASE_KNOWN_HOSTS }}
          OTHER_KEY: ${{ vars.RELEASE_OTHER_PUBLIC_KEY }}
        run: |
          : "${HEARTH_RELEASE_URL:?set the variable RELEASE_URL}" "${DESTINATION:?set the variable RELEASE_DESTINATION}"
          umask 077
          mkdir -p "$HEARTH_RELEASE_KEYS"
          cd /run/release
          echo "${MANIFEST_KEY:?set the secret RELEASE_MANIFEST_KEY}" >keys/manifest.pem
          echo "${APT_KEY:?set the secret RELEASE_APT_KEY}" >keys/apt.asc
          echo "${SSH_KEY:?set the secret RELEASE_SSH_KEY}" >ssh-key
          echo "${KNOWN_HOSTS:?set the variable RELEASE_KNOWN_HOSTS}" >known-hosts
          [ -z "$OTHER_KEY" ] || echo "$OTHER_KEY" >keys/other.pub

      - name: Install the tools
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends \
            apt-utils docker-cli gnupg mkosi mmdebstrap openssh-client python3 rsync udev
          rustup target add aarch64-unknown-linux-gnu

      - name: Fetch the manifest and the packages of earlier releases
        run: |
          rsync --recursive --times --mkpath --include '*/' --include '/releases.json*' --include '*.deb' --exclude '*' \
            "$DESTINATION/" "$HEARTH_RELEASE_OUT/"
          rsync --recursive --include /releases.json --exclude '*' "$HEARTH_RELEASE_OUT/" target/before/

      - uses: actions/download-artifact@v5
        with:
          name: images
          path: target/images

      - name: Build, measure and sign
        env:
          UNPINNED: ${{ vars.RELEASE_UNPINNED }}
        run: |
          agent/package/release add --version "${GITHUB_REF_NAME#v}" \
            --images target/images/results.json --allow-unpinned "$UNPINNED"

      - name: Publish
        run: |
          # A withdrawal during the build would be undone.
          rsync --recursive --include /releases.json --exclude '*' "$DESTINATION/" target/after/
          diff --recursive target/before target/after ||
            { echo "error: the manifest has changed during the build; run this job again" >&2; exit 1; }
          rsync --recursive --times --delay-updates "$HEARTH_RELEASE_OUT/" "$DESTINATION/"
