# shellcheck shell=bash
# Progress output and working directories of the build and test scripts. Source this file first.
#
# Logs and downloads go to $RUN_DIR, which Git ignores. Builds and tests share it, so each program is downloaded once.

REPO=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
PACKAGE_LIB=$REPO/agent/package/lib
RUN_DIR=${HEARTH_RUN_DIR:-$REPO/testbed/.run}
export REPO PACKAGE_LIB RUN_DIR
TARGET_DIR=${CARGO_TARGET_DIR:-$REPO/target}
export TARGET_DIR
mkdir -p "$RUN_DIR/bin"

# One line per step, with the time since the beginning; what the step runs is quiet unless it fails.
STEP=
STEP_START=0
STEP_TIMES=()
step() {
    end_step
    STEP=$* STEP_START=$SECONDS
    printf '==> [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"
}
note() { printf '    %s\n' "$*"; }

end_step() {
    [ -z "$STEP" ] || STEP_TIMES+=("$(printf '%5d s  %s' $((SECONDS - STEP_START)) "$STEP")")
    STEP=
}

# How long each step took.
print_times() {
    end_step
    printf '    %s\n' "${STEP_TIMES[@]}"
}

# Prints an error that says what to do next, and ends.
fail() {
    printf 'error: %s\n' "$*" >&2
    exit 1
}

# quietly NAME CMD...: runs CMD with its output in $RUN_DIR/NAME.log, and shows
# the end of that log if CMD fails.
quietly() {
    local log=$RUN_DIR/$1.log rc=0
    shift
    "$@" >"$log" 2>&1 || rc=$?
    if [ "$rc" -ne 0 ]; then
        tail -n 40 "$log" >&2
        printf 'error: "%s" ended with %s; the whole log is %s\n' "$*" "$rc" "$log" >&2
    fi
    return "$rc"
}
