#!/usr/bin/env bash
# Judges the output and $STATUS of a suite that fails on the untouched tree, and fails if it could not start.
# $ASKED is the text of the request.
# $REACHED is `none` if no test came to its assertions, `some` if the check broke off after those that did.
# Status 126 and 127 are the shell's for a program that cannot be run. A missing module is the setup's fault
# unless the repository has a file of that name, or the task is to write it.
# shellcheck disable=SC2016  # the backticks are for people
log=/ez/check.log status=${STATUS:?}
cannot_start() {
  printf '\nThe check cannot start: %s\n%s\n' "$1" "${EZ_SERVICES_FAILED:+$EZ_SERVICES_FAILED$'\n'}$2"
  exit 1
}
is_asked_for() { grep -q -w -F -- "$1" <<< "${ASKED:-$(cat "$EZ_INPUT")}"; }
if [ -n "${EZ_SETUP_FAILED:-}" ]; then
  cannot_start "the project's dependencies could not be installed; the log says why." \
    'Fix that, or write the `setup` in .ez/environment.yaml; `none` there installs nothing.'
fi
said() { grep -m 1 -E -o "$1" "$log" | head -n 1; }
if [ "$status" = 126 ] || [ "$status" = 127 ] || said '^make.*Error 127$' > /dev/null; then
  line=$(said '[^ :]+: (command not found|not found|Permission denied|No such file)') || true
  cannot_start "${line:-it ends with status $status}" \
    'Install that program, or name its folder with --show; --verify names another check.'
fi
offline='Could not resolve host|failure in name resolution|getaddrinfo EAI_AGAIN|dns error'
if line=$(said "$offline|dial tcp: lookup|Could not transfer artifact"); then
  cannot_start "it needs the network ($line), and checks have none." \
    'Install packages in the `setup` of .ez/environment.yaml, or name other tests with --verify.'
fi
if line=$(said "No module named '?[A-Za-z0-9_]+|Cannot find (module|package) '[@a-z][^']*"); then
  name=${line##*[ \']}
  if [ -z "$(git ls-files -- ":(glob)**/$name.*" ":(glob)**/$name/**")" ] && ! is_asked_for "$name"; then
    cannot_start "the package $name is not installed." \
      "Add it to the project's dependencies, or install it in the \`setup\` of .ez/environment.yaml."
  fi
fi
# The rest is for a suite that never reached its tests. Only what no change of the code can provide stops the
# work: a compiler's error does not, nor does a variable that the request names.
lacks_something() {
  local ports='(5432|3306|6379|27017|5672|9200)\b' variable='[A-Z][A-Z0-9_]{2,}' quote="[\"'\`]?"
  local server="connection to server (at|on socket) [^,]*|Can't (connect to [A-Za-z ]*|reach database )server"
  server+="|(ECONNREFUSED|dial tcp|Error 111 connecting to) [^ ]*:$ports|:$ports.{0,24} refused"
  local services='Name it in .ez/environment.yaml, as in `services: {postgres: {}}`.'
  if line=$(said "$server|Communications link failure"); then
    [ -z "${EZ_SERVICES_FAILED:-}" ] || services=
    cannot_start "it reaches no server ($line)." "$services"
  fi
  if line=$(said 'connect to the Docker daemon|find a (valid Docker environment|working container)'); then
    cannot_start 'it needs Docker, and checks have none.' \
      'Name its `services`, and a `test` that uses them, in .ez/environment.yaml.'
  fi
  local browser="Executable doesn't exist at|Could not find (Chrome|Chromium)|Cypress binary is missing"
  if line=$(said "$browser|No binary for [A-Za-z]+ browser|Unable to obtain (driver for |chromedriver)"); then
    cannot_start 'it needs a browser that is not installed.' \
      'Install it in the `setup` of .ez/environment.yaml, or name other tests in its `parts`.'
  fi
  local unset="(Set the|Missing|Missing required) $quote$variable$quote environment variable"
  unset+="|[Mm]issing (required )?env(ironment)? var(iable)?s?:? $quote$variable"
  unset+="|nvironment variable (not found: $variable|$quote$variable$quote (is )?(not|required|missing|must))"
  unset+="|$variable$quote (env(ironment)? var(iable)? )?(is not set|must be set|setting must not be empty)"
  unset+="|$variable(: parameter (null or )?not set| not found. Declare it| environment variable is required)"
  unset+="|(key not found:|resolve placeholder|define the environment variable) $quote$variable"
  if said '<frozen os>|/os\.py' > /dev/null; then unset+="|KeyError: '$variable"; fi
  if line=$(said "$unset"); then
    name=$(grep -E -o "$variable" <<< "$line" | head -n 1)
    is_asked_for "$name" || cannot_start "the variable $name is not set." \
      "Commit \`env: {$name: VALUE}\` in .ez/environment.yaml, or name $name in a request that is about it."
  elif line=$(said 'validation errors? for \w*Settings|Invalid environment variables'); then
    is_asked_for "$line" || cannot_start "its settings are missing ($line)." \
      'Give them as `env` or `files` in .ez/environment.yaml, or quote that error in a request to fix it.'
  fi
}
if [ "${REACHED:-all}" != all ]; then
  # Without the source lines that compilers quote, and what the tests of an earlier part have printed.
  messages=$(mktemp) lines=+1
  [ "$REACHED" = none ] || lines=40
  tail -n "$lines" "$log" | sed -E '/^[ >]*[0-9]+ *\|/d; /^[ >].*\b(raise|throw) /d' > "$messages"
  log=$messages lacks_something
fi
