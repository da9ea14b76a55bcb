#include "orchestration/goal/check_sequence.h"

#include "expression/expression.h"
#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {
namespace {

// Files are removed only after a failure, so that the checks share what they build. An agent may run this in
// its own working tree: what was changed before the first check stays. Outside of a sandbox, which has
// /ez/run.sh, only the working tree is cleaned.
constexpr std::string_view kSequenceFunctions = R"sh(set +e
ez_files() {
  git -c core.quotePath=false ls-files --modified --others --directory || return
  [ ! -e /ez/run.sh ] || find /tmp "$HOME" -mindepth 1 -maxdepth 1
}
ez_before=$(ez_files 2> /dev/null) || ez_files() { :; }
ez_mark=$$.$(date +%s). ez_first=1
ez_try() {
  EZ_CHECK_MARK=$ez_mark "${BASH:-sh}" -e ${BASH:+-o pipefail} -c "$ez_trap$1" < /dev/null
  ez_status=$?
  for _ in 1 2 3 4 5 6 7 8; do
    ez_left=$(grep -lsF "EZ_CHECK_MARK=$ez_mark" /proc/[0-9]*/environ | cut -d/ -f3)
    [ -n "$ez_left" ] || break
    kill -9 $ez_left 2> /dev/null
  done
  return $ez_status
}
ez_clean() {
  ez_new=$(ez_files | grep -vxF -e "$ez_before")
  [ -n "$ez_new" ] && [ -z "$ez_first" ] || return
  echo "$1 is repeated without the files that checks have written"
  printf '%s\n' "$ez_new" | while IFS= read -r ez_path; do
    rm -rf -- "$ez_path"
    git checkout-index -q -- "$ez_path" 2> /dev/null
  done
  return 0
}
ez_check() {
  ez_try "$2" || { ez_clean "$1" && ez_try "$2"; } || {
    if [ $ez_status = 141 ]; then echo "$1$ez_broken_pipe"; else echo "$1 fails"; fi
    exit 1
  }
  ez_first=
}
)sh";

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

}  // namespace ez::orchestration::goals
