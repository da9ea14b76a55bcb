# shellcheck shell=sh
# Comes after staged.sh, and lists the staged files for a local hook of pre-commit. `ez_keep OPTION...` narrows
# the list by grep, and `ez_keep_text` drops binary files.
ez_files=$EZ_STAGE/files
# shellcheck disable=SC2016
git diff --cached --name-only --no-renames --diff-filter=d -z |
  xargs -0 sh -c 'for f; do if [ -f "$f" ] && [ ! -L "$f" ]; then printf "%s\0" "$f"; fi; done' sh > "$ez_files"
ez_keep() {
  grep -zP "$@" < "$ez_files" > "$ez_files.kept" || [ $? = 1 ] || exit 127
  mv "$ez_files.kept" "$ez_files"
}
ez_keep_text() {
  LC_ALL=C xargs -0r sh -c 'grep -IlZ -e "" -- "$@" || [ $? = 1 ]' sh < "$ez_files" > "$ez_files.kept" || exit 127
  mv "$ez_files.kept" "$ez_files"
}
export PRE_COMMIT=1
