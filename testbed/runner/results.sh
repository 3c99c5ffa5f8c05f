# shellcheck shell=bash
# Collects the reports of a run in one directory, from which it is summarized or resumed. reports.py describes the files.

# The option, if it was given.
RESUME=

current_commit() { echo "$(git rev-parse --short=12 HEAD)$([ -z "$(git status --porcelain)" ] || echo -dirty)"; }

# open_results NAME SEED: a resumed run keeps its reports and its seed.
open_results() {
    export RESULTS=$RUN_DIR/results/$1
    [ -n "$RESUME" ] || rm -rf "$RESULTS"
    mkdir -p "$RESULTS"
    current_commit >>"$RESULTS/commits"
    # shellcheck disable=SC2034 # it numbers the reports
    ATTEMPT=$(wc -l <"$RESULTS/commits")
    export HEARTH_TEST_SEED=${HEARTH_TEST_SEED:-$(cat "$RESULTS/seed" 2>/dev/null || echo "$2")}
    echo "$HEARTH_TEST_SEED" >"$RESULTS/seed"
    note "HEARTH_TEST_SEED=$HEARTH_TEST_SEED"
    python3 -B "$TESTBED/runner/reports.py" passed "$RESULTS" >"$RESULTS/passed"
    [ ! -s "$RESULTS/passed" ] || note "skipping the $(wc -l <"$RESULTS/passed") tests and checks that have passed"
    FIRST_CPU_SECONDS=$(machine_cpu_seconds)
}

# has_passed CHECK: in an earlier attempt.
has_passed() { grep --quiet --line-regexp --fixed-strings "check $1" "$RESULTS/passed"; }

# record_check NAME EXIT_CODE
record_check() { printf '%s\t%s\n' "$1" "$2" >>"$RESULTS/checks.tsv"; }

# counted NAME CMD...: records the result of the command as that of a check.
counted() {
    local rc=0
    "${@:2}" || rc=$?
    record_check "$1" "$rc"
    return "$rc"
}

# measured NAME CMD...: records the CPU time of the command and its children. The subshell has no others.
measured() (
    TIMEFORMAT=${1//%/%%}$'\t%U\t%S' LC_NUMERIC=C
    { time "${@:2}" 2>&3 3>&-; } 3>&2 2>>"$RESULTS/cpu.tsv"
)

machine_cpu_seconds() { awk '$1 == "cpu" { print int(($2 + $3 + $4 + $7 + $8) / 100) }' /proc/stat; }

# summarize MODE
summarize() {
    step "summary"
    print_times
    local reason
    for reason in "${NOT_TRIED[@]}"; do note "not tried: $reason"; done
    printf 'machine\t%s\t0\n' $(($(machine_cpu_seconds) - FIRST_CPU_SECONDS)) >>"$RESULTS/cpu.tsv"
    python3 -B "$TESTBED/runner/summary.py" "$RESULTS" "$1"
}
