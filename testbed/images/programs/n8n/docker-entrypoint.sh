#!/bin/sh
# Starts like the published image: a command is one of n8n.
exec n8n "$@"
