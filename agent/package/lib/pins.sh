# shellcheck shell=bash
# Versions and checksums of the programs that the package ships. wheels.txt repeats the Caddy version.
# shellcheck disable=SC2034 # read by tools.sh and runc.sh

CADDY_VERSION=2.11.7
# Of the executable in the makers' release. For other architectures, only the makers' server vouches for it.
declare -A CADDY_SHA256=(
    [amd64]=678ade3bfc088749c81a681adc603333ee0bb023b6a6cfe3c0f58bef8ff854e9
    [arm64]=0019d864a2cdee41c3675cb2a26185833c5d9540a48f5a6729142c0413461b60
)

RESTIC_VERSION=0.19.1
# Of the compressed files in the makers' release.
declare -A RESTIC_SHA256=(
    [amd64]=f415415624dcc452f2a02b8c33641791a8c6d6d3b65bbb3543fcf9a25151585c
    [arm64]=a5f64aaab53d51e311fa3829124c5b703f2d14cf187d8640b6be3b2b49376465
)
# Older ones exit with 0 when a source is missing, and when a server refuses to delete a snapshot.
RESTIC_MIN_VERSION=0.19

RUNC_VERSION=1.4.3
declare -A RUNC_SHA256=(
    [amd64]=f6ae8efc0fa40079e1475e97cbe9d1bd3f106a28d6af78a11d9f1bd565515e60
    [arm64]=633301e2e32f8a5ad54031aab4901eb00308bec677dd15faa2751e8f9dab5ca4
)
RUNC_CONDA_PACKAGES=(runc=1.4.1 libseccomp=2.6.0)
