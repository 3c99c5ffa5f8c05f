# shellcheck shell=sh
# Runs a test binary in a new box that has a registry with the sample image: platforms.sh CRATE_DIR PLATFORM BINARY
box=$1/../../../testbed/box name=contracts-$$ sample=$HEARTH_TEST_IMAGE_PREFIX/web:1
trap '"$box" down $name' EXIT
"$box" up $name --platform "$2"
"$box" copy $name "$3" /opt/test
"$box" copy $name "$(command -v docker-registry)" /opt/registry
docker pull --quiet "$sample"
"$box" load $name "$sample"
"$box" exec $name sh -e <<SCRIPT
echo '{version: 0.1, storage: {filesystem: {rootdirectory: /srv}}, http: {addr: "$HEARTH_TEST_REGISTRY"}}' >/opt/registry.yml
systemd-run --quiet /opt/registry serve /opt/registry.yml
curl --silent --fail --retry 30 --retry-delay 1 --retry-connrefused http://$HEARTH_TEST_REGISTRY/v2/
docker push --quiet $sample
HEARTH_TEST_DOCKER=unix:///run/docker.sock HEARTH_TEST_REGISTRY=$HEARTH_TEST_REGISTRY \
    HEARTH_TEST_IMAGE_PREFIX=$HEARTH_TEST_IMAGE_PREFIX /opt/test real_docker:: --include-ignored --skip long_ --test-threads 3
HEARTH_TEST_DISPOSABLE_DOCKER=/run/docker.sock HEARTH_TEST_IMAGE_PREFIX=$HEARTH_TEST_IMAGE_PREFIX \
    /opt/test real_swarm:: --ignored
SCRIPT
