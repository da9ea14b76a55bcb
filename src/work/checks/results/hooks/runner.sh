#!/bin/sh
# The start of a wrapper on PATH for a runner that make or a script starts. ez appends the call with its
# options. That is reached only by `PROGRAM test`, and only when nothing but ez reads its output.
PATH=$(printf %s "$PATH" | sed "s|${0%/*}:||g")
# shellcheck disable=SC3013  # dash and BusyBox have -ef
{ [ "$1" = test ] && [ "/proc/$$/fd/1" -ef "/proc/$EZ_CHECK_PID/fd/1" ]; } || exec "${0##*/}" "$@"
for word; do
  case ${word%%=*} in
    -json | --json | -[cCn] | -bench | -list | -fuzz | -exec | -failfast | --no-fail-fast | --) exec "${0##*/}" "$@" ;;
  esac
done
shift
