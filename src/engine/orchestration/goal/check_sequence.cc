#include "orchestration/goal/check_sequence.h"

#include "expression/expression.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {
namespace {

// An agent may run this in its own working tree: what was changed before the first check stays. Outside of a
// sandbox, which has /ez, only the working tree is cleaned. Removed files come back at the end, since reports
// are among them. A verdict is reused only if nothing has read git's HEAD and the script names nothing of its
// task (checks/verdict_key.h), so git gets another HEAD here.
constexpr std::string_view kSequenceFunctions = R"sh(set +e
ez_own=$(mktemp -d) || exit 1
trap '[ ! -e "$ez_own/left.tar" ] || tar -xkf "$ez_own/left.tar" 2> /dev/null; rm -rf "$ez_own"' EXIT
ez_git() { git -c core.quotePath=false "$@"; }
if [ -f .git ] && read -r _ ez_dir < .git && [ -f "$ez_dir/commondir" ]; then
  echo 'ref: refs/heads/none' > "$ez_own/HEAD"
  echo "$ez_dir/../.." > "$ez_own/commondir"
  ez_git() {
    GIT_INDEX_FILE=$ez_dir/index git --git-dir="$ez_own" --work-tree=. -c core.quotePath=false "$@"
  }
fi
ez_files() {
  ez_git ls-files --modified --others --directory || return
  [ ! -d /ez ] || [ "$HOME" != /home/ez ] || find /tmp "$HOME" -mindepth 1 -maxdepth 1
}
ez_built() {
  echo "$HOME/.cache"
  ez_git ls-files --others --ignored --exclude-standard --directory | grep '/$'
}
ez_before=$(ez_files 2> /dev/null) || ez_files() { :; }
ez_mark=$$.$(date +%s). ez_first=1 ez_number=0
ez_try() {
  ez_check_mark=$ez_mark "${BASH:-sh}" -e ${BASH:+-o pipefail} -c "$ez_trap$1" < /dev/null
  ez_status=$?
  for _ in 1 2 3 4 5 6 7 8; do
    ez_left=$(grep -lsF "ez_check_mark=$ez_mark" /proc/[0-9]*/environ | cut -d/ -f3)
    [ -n "$ez_left" ] || break
    kill -9 $ez_left 2> /dev/null
  done
  return $ez_status
}
ez_clean_but() {
  [ -z "$ez_first" ] && ez_new=$(ez_files | grep -vxF -e "$ez_before") || return
  printf '%s\n' "$ez_new" | grep -vxF -e "$($1)" | while IFS= read -r ez_path; do
    [ "$1" = : ] || tar -rf "$ez_own/left.tar" "./$ez_path" 2> /dev/null
    rm -rf -- "$ez_path"
    ez_git checkout-index -q -- "$ez_path" 2> /dev/null
  done
  return 0
}
ez_again() {
  [ -z "$ez_from" ] || [ -n "$ez_first" ] || [ $ez_number -gt 100 ] || exit $((10 + ez_number))
  ez_clean_but : || return
  echo "$1 is repeated without the files that checks have written"
  ez_try "$2"
}
ez_check() {
  ez_number=$((ez_number + 1))
  [ $ez_number -ge "${ez_from:-1}" ] || return 0
  [ -z "$ez_tidy" ] || ez_clean_but ez_built
  ez_try "$2" || ez_again "$@" || {
    if [ $ez_status = 141 ]; then echo "$1$ez_broken_pipe"; else echo "$1 fails"; fi
    exit 1
  }
  ez_first=
}
)sh";
// As in ez_again.
constexpr int kResumeStatusBase = 10;
constexpr int kMaxResumedCheck = 100;

}  // namespace

std::string check_sequence(const std::vector<NamedCheck>& checks) {
  if (checks.empty()) return "";
  if (checks.size() == 1) return check_script(checks[0].label, checks[0].word);
  std::string script = "# " + std::to_string(checks.size()) + " checks\n";
  append_shell_word(script += "ez_trap=", kNameBrokenPipe);
  append_shell_word(script += "\nez_broken_pipe=", kBrokenPipeText);
  script.append("\n") += kSequenceFunctions;
  for (const NamedCheck& check : checks) script += "ez_check \"" + check.label + "\" " + check.word + "\n";
  return script;
}

bool is_check_sequence(std::string_view script) {
  const std::string own = without_replay(script);
  return own.starts_with("# ") && own.find(kSequenceFunctions) != std::string::npos &&
         own.find("\nez_trap=") == own.find('\n');
}

int check_to_resume_at(int status) {
  const int number = status - kResumeStatusBase;
  return number > 1 && number <= kMaxResumedCheck ? number : 0;
}

}  // namespace ez::orchestration::goals
