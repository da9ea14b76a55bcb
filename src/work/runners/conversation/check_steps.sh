# shellcheck shell=sh
# A part of /ez/check. step NAME FOLDER COMMAND...: runs a step of the project if its folder has changes.
# What the step rewrites stays only in files that the agent has changed.
step() {
  name=$1
  if changes=$(git --literal-pathspecs status --porcelain -- "$2" 2> /dev/null); then
    [ -n "$changes" ] || return 0
  fi
  shift 2
  log=$(mktemp /tmp/check.XXXXXX) || return
  git diff --name-only > "$log.own" 2> /dev/null || rm "$log.own"
  "$@" > "$log" 2>&1 9>&- < /dev/null
  ended=$?
  if [ -e "$log.own" ]; then
    git diff --name-only --ignore-submodules | grep -vxF -f "$log.own" | git checkout-index -f --stdin
  fi
  case $ended in
    0) echo "Passed: $name" ;;
    126 | 127) echo "Not tried: $name: $(tail -n 1 "$log")" ;;
    *)
      tail -n 60 "$log"
      echo "FAILED: $name. Only what your change adds counts. All output is in $log"
      failures="${failures:+$failures, }$name"
      return $ended
      ;;
  esac
}
