#include "orchestration/goal/check_sequence.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/split.h"
#include "expression/expression.h"
#include "orchestration/file/scenarios.h"
#include "orchestration/goal/goal.h"

namespace ez::orchestration::goals {
namespace {

// An agent may run this in its own working tree: what was changed before the first check stays. Outside of a
// sandbox, which has /ez, only the working tree is cleaned. Removed files come back at the end, since reports
// are among them. A verdict is reused only if nothing has read git's HEAD and the script names nothing of its
// task (checks/run/verdict_key.h), so git gets another HEAD here.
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

// As append_shell_word() writes it.
std::string take_quoted_word(std::string_view& text) {
  std::size_t end = text.find('\'', 1);
  while (end != text.npos && text.substr(end).starts_with("'\\''")) end = text.find('\'', end + 4);
  std::string word(text.substr(0, end == text.npos ? end : end + 1));
  text.remove_prefix(word.size());
  return word;
}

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

std::vector<NamedCheck> checks_in_sequence(std::string_view script) {
  constexpr std::string_view kEval = "; eval ";
  if (!script.starts_with("# ")) return {};
  std::vector<NamedCheck> checks;
  if (const std::size_t at = script.find(kSequenceFunctions); at != script.npos) {
    for (std::string_view rest = script.substr(at + kSequenceFunctions.size()); !rest.empty();) {
      (void)take_until(rest, '"');
      const std::string label(take_until(rest, '"'));
      (void)take_until(rest, ' ');
      checks.push_back({label, take_quoted_word(rest)});
      (void)take_until(rest, '\n');
    }
  } else if (const std::size_t eval = script.find(kEval); eval != script.npos) {
    std::string_view rest = script.substr(eval + kEval.size());
    checks.push_back({std::string(script.substr(2, script.find('\n') - 2)), take_quoted_word(rest)});
  }
  return strip(check_sequence(checks)) == strip(script) ? checks : std::vector<NamedCheck>();
}

std::vector<NamedCheck> distinct_checks(const std::vector<NamedCheck>& checks) {
  std::vector<NamedCheck> distinct;
  for (const NamedCheck& check : checks) {
    const auto same = std::ranges::find(distinct, check.word, &NamedCheck::word);
    if (same == distinct.end()) {
      distinct.push_back(check);
      continue;
    }
    const std::string lead = check.label.substr(0, check.label.rfind(' ') + 1);
    same->label += ", " + check.label.substr(same->label.find(lead) == std::string::npos ? 0 : lead.size());
  }
  return distinct;
}

std::string without_repeated_checks(std::string script) {
  const std::string own = without_replay(script);
  const std::vector<NamedCheck> all = checks_in_sequence(own), distinct = distinct_checks(all);
  const std::size_t at = script.find(own);
  if (distinct.size() < all.size() && at != std::string::npos)
    script.replace(at, own.size(), check_sequence(distinct));
  return script;
}

std::string without_check_label(std::string_view script) {
  const std::vector<NamedCheck> checks = checks_in_sequence(script);
  return checks.size() == 1 ? check_script("the check", checks[0].word) : std::string(script);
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
