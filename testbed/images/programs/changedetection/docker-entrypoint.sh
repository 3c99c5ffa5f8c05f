#!/bin/sh
# The published script only installs further packages, if a variable names some.
exec "$@"
