#!/bin/sh
# The published script prepares nothing that the package relies on.
exec "$@"
