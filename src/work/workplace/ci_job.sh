# shellcheck shell=sh
# `. /ez/ci.sh JOB` gives the steps of a CI job the files by which they pass variables on. After such a step,
# `ci_step_done PREFIX` reads them. Later scripts of that job in the same workspace get the variables too.
ez_job=/tmp/.ez-ci/job-${1:-}
mkdir -p "$ez_job"
export GITHUB_ENV="$ez_job/env" GITHUB_PATH="$ez_job/path" GITHUB_OUTPUT="$ez_job/output"
touch "$GITHUB_ENV" "$GITHUB_PATH" "$GITHUB_OUTPUT"

# Reads lines NAME=VALUE, and NAME<<END with the lines up to END.
ez_export_all() {
  while IFS= read -r ez_line || [ -n "$ez_line" ]; do
    ez_name=${ez_line%%=*} ez_value=${ez_line#*=}
    case $ez_name in
      *'<<'*)
        ez_name=${ez_line%%<<*}
        ez_value=$(while IFS= read -r ez_more && [ "$ez_more" != "${ez_line#*<<}" ]; do printf '%s\n' "$ez_more"; done)
        ;;
      "$ez_line") continue ;;
    esac
    export "$1$(printf %s "$ez_name" | tr -c 'A-Za-z0-9' _)=$ez_value"
  done
}

ci_step_done() {
  [ -z "$1" ] || cat "$GITHUB_OUTPUT" > "$ez_job/$1"
  : > "$GITHUB_OUTPUT"
  ez_export_all '' < "$GITHUB_ENV"
  for ez_file in "$ez_job"/STEP_*; do
    [ ! -f "$ez_file" ] || ez_export_all "${ez_file##*/}" < "$ez_file"
  done
  while IFS= read -r ez_line || [ -n "$ez_line" ]; do PATH=${ez_line:+$ez_line:}$PATH; done < "$GITHUB_PATH"
}
ci_step_done ''
