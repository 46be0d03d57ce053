# shellcheck shell=bash
# Runs the steps of scripts/test, and records their results for scripts/lib/test-report.

work=$(mktemp -d)
mkdir "$work/logs"
export HOLDFAST_SKIP_LOG=$work/skips

stop_jobs() {
  local job
  for job in $(jobs -p); do kill -- "-$job" 2>/dev/null || true; done
}
trap 'stop_jobs; rm -rf "$work"' EXIT

# Starts a command beside the others, in a process group that ends with this script. Its steps are buffered.
in_background() {
  set -m
  is_buffered=1 "$@" </dev/null &
  set +m
}

# Passes a step's output on, without the line for each test that passed.
show() {
  local line passed=$'^(\e[[][0-9;]*m)* +PASS|^test .* ok$'
  while IFS= read -r line || [ -n "$line" ]; do [[ -n ${is_buffered:-} || $line =~ $passed ]] || printf '%s\n' "$line"; done
}

# step [--optional] [--buffered] NAME COMMAND...
# An optional step exits with 3 if it lacks a tool, which its last line names. A buffered step's output is shown when it ends.
step() {
  local optional='' is_buffered=${is_buffered:-}
  if [ "$1" = --optional ]; then optional=1; shift; fi
  if [ "$1" = --buffered ]; then is_buffered=1; shift; fi
  local name=$1 log=$work/logs/$1 status=0 result=failed seconds user system TIMEFORMAT='%0R %0U %0S'
  [ -n "${is_buffered:-}" ] || printf '\n== %s (at %d s)\n' "$name" "$SECONDS"
  { time { "${@:2}" 2>&1 | tee "$log" | show; }; } 2>"$work/$name.time" || status=$?
  if [ "$status" -eq 0 ]; then
    result=passed
  elif [ "$status" -eq 3 ] && [ -n "$optional" ]; then
    result=skipped
    printf '%s\ttools\t%s\n' "$name" "$(tail -n 1 "$log")" >>"$HOLDFAST_SKIP_LOG"
  fi
  read -r seconds user system < <(tail -n 1 "$work/$name.time")
  printf '%s\t%s\t%d\t%d\n' "$name" "$result" "$seconds" "$((user + system))" >>"$work/steps"
  [ -z "${is_buffered:-}" ] || printf '\n== %s (ended at %d s)\n%s\n' "$name" "$SECONDS" "$(cat "$log")"
}

# A step without which the later ones cannot run.
required_step() {
  step "$@"
  grep -q "^$1"$'\tpassed\t' "$work/steps" || finish
}

finish() {
  printf '\n== done (at %d s)\n' "$SECONDS"
  scripts/lib/test-report "$work" && exit 0
  exit 1
}
