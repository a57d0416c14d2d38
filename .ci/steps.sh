# How .ci/run runs its steps: with time limits, side by side, and a second time after a failure.

reports=.cache/reports
failed_steps=$reports/failed-steps
rm -rf "$reports"
mkdir -p "$reports"
touch "$failed_steps"

# step NAME LIMIT COMMAND...: runs a command with a time limit and records a failure.
step() {
  attempt "$@" && return
  local code=$?
  echo "$1" >>"$failed_steps"
  return "$code"
}
# Like step, but does not record a failure.
attempt() {
  local name=$1 limit=$2 started=$SECONDS
  shift 2
  echo
  echo "=== $name: $*"
  if timeout --kill-after=30s "$limit" "$@"; then
    echo "=== $name: passed in $((SECONDS - started)) s"
  else
    local code=$?
    echo "=== $name: FAILED with $code after $((SECONDS - started)) s"
    return "$code"
  fi
}

# suite NAME LIMIT COMMAND...: runs a COMMAND that passes further options to vitest, and keeps its
# JSON report. Failed files run again at the end; the whole suite does if it left no report.
suite() {
  echo "$(printf '%q ' "$@")" >>"$reports/suites"
  suite_once "$@"
}
# Like suite, but a failure is final.
suite_once() {
  local name=$1 limit=$2
  shift 2
  step "$name" "$limit" "$@" \
    --reporter=default --reporter=json "--outputFile.json=$reports/$name.json"
}
# Reruns the files that failed in a suite's report: on two busy cores a client or node can run into
# its own timeouts. The summary names each file that passed only on the rerun as a fault to mend.
again() {
  local name=$1 limit=$2 passed excluded=()
  shift 2
  passed=$(node_modules/.bin/node scripts/exclude-passed.ts "$reports/$name.json") || return
  [ -z "$passed" ] || mapfile -t excluded <<<"$passed"
  suite_once "$name-again" "$limit" "$@" "${excluded[@]}"
}

# beside NAME COMMAND...: runs a function in the background; `joined NAME` waits for it and prints its
# output.
declare -A lanes
beside() {
  "${@:2}" >"$reports/$1.log" 2>&1 &
  lanes[$1]=$!
}
joined() {
  wait "${lanes[$1]}"
  cat "$reports/$1.log"
}

# take NAME...: runs each function job_NAME that no lane has begun. Only one mkdir can succeed.
take() {
  local job
  for job in "$@"; do
    if mkdir "$reports/$job.taken" 2>/dev/null; then "job_$job"; fi
  done
}

# only FOLDER NAME... and without FOLDER NAME...: vitest's options that select files of
# test/conformance/FOLDER.
only() {
  local file
  for file in "test/conformance/$1"/*.test.ts; do
    [[ " ${*:2} " == *" $(basename "$file" .test.ts) "* ]] || echo "--exclude=$file"
  done
}
without() {
  local name
  for name in "${@:2}"; do echo "--exclude=test/conformance/$1/$name.test.ts"; done
}

# Reruns the failures with nothing else running, and prints the totals.
finish() {
  local one suites
  mapfile -t suites <"$reports/suites"
  for one in "${suites[@]}"; do eval "again $one"; done
  echo
  echo "=== all done in $((SECONDS / 60)) min $((SECONDS % 60)) s"
  node_modules/.bin/node scripts/total-reports.ts "$reports" $(<"$failed_steps")
}
