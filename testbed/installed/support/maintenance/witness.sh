#!/bin/sh
# An app that is slow at each step of its life, and records those steps and its requests in /seen. That directory is of
# class Files, so no rollback erases the record.
#
# The image sets VERSION. A version whose name begins with "broken" serves requests, but never becomes healthy.

reach() { touch "/seen/$VERSION-$1"; }

case $1 in
check)
    [ -e /tmp/ready ] && [ "${VERSION#broken}" = "$VERSION" ] && reach healthy
    exit
    ;;
respond)
    IFS=' ' read -r _ path _
    while IFS= read -r line && [ -n "${line%?}" ]; do :; done # headers, up to the empty line
    case $path in
    /page | /upload/*) echo "$VERSION $path" >>/seen/requests ;;
    esac
    case $path in
    /upload/*) echo "${path##*/}" >>/data/uploads ;;
    esac
    printf 'HTTP/1.1 200 OK\r\nContent-Length: %s\r\nConnection: close\r\n\r\n%s' "${#VERSION}" "$VERSION"
    exit
    ;;
esac

stop() {
    reach stopping
    sleep 2
    # Hearth has to copy this file while the app is stopped.
    dd if=/dev/urandom of=/data/ballast bs=1048576 count=20 2>/dev/null
    reach stopped
    exit 0
}

trap stop TERM
rm -f /tmp/ready
nc -ll -p 8080 -e /bin/sh "$0" respond &
reach listening
sleep 3 &
wait $!
touch /tmp/ready
wait
