#!/bin/bash
# Starts like the published image: the shell stays the first process, and passes on the signal to stop.
node node_modules/node-red/red.js --userDir /data "$FLOWS" "$@" &
trap 'kill $! && wait $!' INT TERM
wait $!
