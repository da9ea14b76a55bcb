# shellcheck shell=sh disable=SC2016
# Comes before a project's commands, and provides what they may expect of a CI's machine.
# ez_check is set for the project's own checks, and ez_offline where there is no network.
ez_program() {
  [ -d /tmp/.ez-ci/bin ] || mkdir -p /tmp/.ez-ci/bin
  printf '#!/bin/sh\n%s\n' "$2" > "/tmp/.ez-ci/bin/$1"
  chmod +x "/tmp/.ez-ci/bin/$1"
  PATH=/tmp/.ez-ci/bin:${PATH#/tmp/.ez-ci/bin:}
}
# tox would keep the hooks that report results from the test runner.
if [ -d .tox ] && [ "${PYTHONPATH:-}" = /ez/hooks ]; then
  for ez_table in testenv env_run_base tool.tox.env_run_base; do
    export TOX_OVERRIDE="${TOX_OVERRIDE:+$TOX_OVERRIDE;}$ez_table.pass_env+=PYTHONPATH"
  done
fi
if [ -d .github/workflows ] || [ -f .gitlab-ci.yml ] || [ -d .gitea/workflows ] || [ -d .forgejo/workflows ]; then
  export GITHUB_WORKSPACE="$PWD" CI_PROJECT_DIR="$PWD" RUNNER_TEMP=/tmp RUNNER_WORKSPACE=/tmp RUNNER_OS=Linux
  export GITHUB_STEP_SUMMARY=/dev/null GITHUB_OUTPUT=/dev/null GITHUB_ENV=/dev/null GITHUB_PATH=/dev/null
  [ -z "${ez_check:-}" ] || export CI="${CI-true}"
  if [ -n "${ez_offline:-}" ]; then
    export UV_OFFLINE=1 UV_NO_SYNC=1 CARGO_NET_OFFLINE=true PIP_RETRIES=0 npm_config_fetch_retries=0
    export MAVEN_ARGS="${MAVEN_ARGS:-} --offline"
  fi
  [ ! -d node_modules/.bin ] || PATH=$PATH:$PWD/node_modules/.bin
  command -v python > /dev/null || ez_program python 'exec python3 "$@"'
  command -v pytest > /dev/null || ez_program pytest 'exec python3 -m pytest "$@"'
fi
