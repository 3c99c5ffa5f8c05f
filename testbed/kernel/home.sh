# shellcheck shell=bash
# The household of the guest: an admin, an app with a few rows, and a folder of photos, of which $WORK/shared/photos has copies.

PASSWORD='seven lamps in the attic'

move_in() {
    local code
    quietly kernel-install guest 'DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends /mnt/shared/hearth.deb'
    code=$(grep --only-matching --perl-regexp '(?<=setup code )\S+' "$RUN_DIR/kernel-install.log") ||
        fail "the installation printed no setup code; see $RUN_DIR/kernel-install.log"
    eventually visit http://hearth.local/hearth/v1/sign-in
    visit --header 'Origin: http://hearth.local' http://hearth.local/hearth/v1/setup --output "$WORK/answer" \
        --json "{\"code\": \"$code\", \"name\": \"anna\", \"displayName\": \"Anna\", \"password\": \"$PASSWORD\"}" ||
        fail "the setup code made no admin: $(<"$WORK/answer")"
    lay_sample "$WORK/sample"
    pack "$WORK/sample" | guest docker import - sample.invalid/diary:1 >/dev/null
    quietly kernel-move-in guest 'hearth apply -f - && hearth share photos --write anna && hearth wait share/photos &&
        hearth wait app/diary' <"$TESTBED/appliance/app.yaml"
    upload_photo beach.jpg 1M
    add_row
}

# install_app NAME SCRIPT FIELDS [OPTION...]: the fields of its service are JSON.
install_app() {
    jq --null-input --arg name "$1" --arg script "$2" \
        "{\$name, services: {web: {image: \"sample.invalid/diary:1\", expose: [8080], command: [\"/bin/sh\", \"-c\", \$script], $3}}}" \
        >"$WORK/shared/$1.yaml"
    quietly kernel-app guest hearth install "/mnt/shared/$1.yaml" --yes --access everyone "${@:4}"
}

# upload_photo NAME SIZE
upload_photo() {
    mkdir -p "$WORK/shared/photos"
    head --bytes "$2" /dev/urandom >"$WORK/shared/photos/$1"
    quietly kernel-upload guest hearth files upload "/mnt/shared/photos/$1" photos
}

# The sample database does not sync by itself.
# shellcheck disable=SC2016 # the guest expands its commands
add_row() { guest 'docker exec $(docker ps -qf name=diary-web) sh -c "echo ADD row | db answer" && sync' >"$WORK/rows"; }

has_rows() { [ "$(visit http://diary.local/rows)" = "$(<"$WORK/rows")" ]; }

# in_share SHARE COMMAND
in_share() { smbclient --port "$(<"$WORK/port-445")" --timeout 300 --user "anna%$PASSWORD" "//127.0.0.1/$1" --command "$2"; }

expect_photos() {
    local photo
    for photo in "$WORK"/shared/photos/*; do
        eventually in_share photos "get ${photo##*/} $WORK/copy"
        cmp "$photo" "$WORK/copy" || fail "${photo##*/} has changed"
    done
}

expect_working() {
    eventually visit http://hearth.local/hearth/v1/sign-in
    eventually has_rows
    eventually guest 'hearth wait app/diary && hearth wait share/photos'
    expect_photos
    # The unit of a mount that was refused is listed for a moment.
    eventually prints '0 loaded units' guest systemctl --failed
}
