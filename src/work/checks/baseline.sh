#!/usr/bin/env bash
# Judges the output and $STATUS of the check on the untouched tree, and fails only if it could not start.
# $ASKED is the text of the request; $SUBJECT identifies the check and the tree.
# Status 126 and 127 are the shell's for a program that cannot be run. A missing module is the setup's fault
# unless the repository has a file of that name, or the task is to write it.
# shellcheck disable=SC2016  # the backticks are for people
log=/ez/check.log status=${STATUS:?}
report() { printf '{"passed": %s, "note": "%s", "subject": "%s"}\n' "$1" "${*:2}" "$SUBJECT" > "$EZ_OUTPUT"; }
if [ "$status" = 0 ]; then report true; exit 0; fi
cannot_start() { printf '\nThe check cannot start: %s\n%s\n' "$1" "$2"; exit 1; }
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
  if [ -z "$(git ls-files -- ":(glob)**/$name.*" ":(glob)**/$name/**")" ] &&
     ! grep -q -w -F -- "$name" <<< "${ASKED:-$(cat "$EZ_INPUT")}"; then
    cannot_start "the package $name is not installed." \
      "Add it to the project's dependencies, or install it in the \`setup\` of .ez/environment.yaml."
  fi
fi
report false 'The check fails before your change, too. Failures that your task' \
  'is not about may stay as they are. Give a change of code its own test. '
