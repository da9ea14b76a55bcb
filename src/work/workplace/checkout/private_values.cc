#include "workplace/checkout/private_values.h"

#include <set>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "languages/commands.h"
#include "languages/text.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSearchedSettingsBytes = 64 << 10;

// A masked value cannot be committed, so nothing is masked that any program might contain.
bool is_too_common_to_mask(std::string value) {
  static const RE2 kReference(R"(\$\{\w+\})");
  static const RE2 kCommon(R"((?:https?://)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::\d*)?/?)"
                           R"(|development|production|-----[A-Z -]+-----)");
  RE2::GlobalReplace(&value, kReference, "");
  return value.size() < kMinMaskedBytes || RE2::FullMatch(value, kCommon);
}

// Libraries differ in whether they fill in variables, resolve escapes, and end a bare value at a '#'.
std::vector<std::string> readings_of(const project::DotenvEntry& entry, const std::string& filled) {
  static const RE2 kEscape(R"(\\([\\"'$]))", RE2::Latin1);
  static const RE2 kPassword(R"(://[^/:@]*:([^/@]+)@)", RE2::Latin1);
  std::string unescaped = replace_all(replace_all(entry.value, "\\n", "\n"), "\r\n", "\n");
  RE2::GlobalReplace(&unescaped, kEscape, R"(\1)");
  std::set<std::string> forms{entry.value, filled, unescaped};
  if (entry.quote.empty()) forms.insert(entry.value.substr(0, entry.value.find('#')));
  if (std::string password; RE2::PartialMatch(filled, kPassword, &password)) forms.insert(password);
  for (const std::string_view line : languages::lines_of(unescaped)) forms.emplace(strip(line));
  std::erase_if(forms, is_too_common_to_mask);
  return {forms.begin(), forms.end()};
}

std::set<std::string> committed_forms(const std::vector<ClassifiedSetting>& settings, const Git& git,
                                      const std::string& commit) {
  GitCall call;
  call.arguments = {"grep", "-IFoh", "-f", "-", commit, "--"};
  for (const ClassifiedSetting& one : settings) {
    for (const std::string& form : one.masked) {
      if (!languages::contains(form, "\n")) call.input += form + "\n";
    }
  }
  if (call.input.empty()) return {};
  const Result<ProcessOutcome> found = git.run(call);
  const std::vector<std::string> lines = split_ended(found.ok() ? found->out : "", '\n');
  return {lines.begin(), lines.end()};
}

// Only its name or place tells a short password from a port.
bool may_be_short_password(const project::DotenvEntry& entry) {
  static const RE2 kName("(?i)PASS|PWD|SECRET|KEY|TOKEN");
  return RE2::PartialMatch(entry.name, kName) || languages::contains(entry.value, "@");
}

}  // namespace

std::vector<project::DotenvEntry> possible_secrets_in(std::string_view path, std::string_view text) {
  static const RE2 kSetting(
      R"re((?m)([\w.-]+)["'\]]*[ \t]*(?:=>|[:=])[ \t]*)re"
      R"re((?:"((?:\\.|[^"\n])*)"|'([^'\n]*)'|([^\s"'{[]\S*)(?:[ \t]+#.*|[ \t\r]*)$))re",
      RE2::Latin1);
  if (text.size() > kMaxSearchedSettingsBytes || text.find('\0') != std::string_view::npos) return {};
  if (path.ends_with(".env")) return project::parse_dotenv(text).entries;
  if (text.starts_with("-----BEGIN") && languages::contains(text, "PRIVATE KEY"))
    return {{"", "", "'", std::string(text)}};
  std::vector<project::DotenvEntry> entries;
  re2::StringPiece rest = re2_text(text);
  for (std::string name, in_double, in_single, bare;
       RE2::FindAndConsume(&rest, kSetting, &name, &in_double, &in_single, &bare);) {
    project::DotenvEntry entry{name, "", "'", in_double + in_single + bare};
    if (may_be_short_password(entry)) entries.push_back(std::move(entry));
  }
  return entries;
}

std::vector<ClassifiedSetting> classify_settings(const std::vector<project::DotenvEntry>& entries,
                                                 const Git& git, const std::string& commit) {
  std::vector<ClassifiedSetting> settings;
  Value earlier = Value::Map();
  for (const project::DotenvEntry& entry : entries) {
    const std::string filled =
        entry.quote == "'" ? entry.value : languages::fill_variables(entry.value, earlier);
    earlier.set(entry.name, filled);
    settings.push_back({entry, readings_of(entry, filled)});
  }
  const std::set<std::string> committed = committed_forms(settings, git, commit);
  for (ClassifiedSetting& one : settings) {
    // Of matches that overlap, git prints only the longest.
    if (committed.contains(one.entry.value)) one.masked.clear();
    std::erase_if(one.masked, [&](const std::string& form) { return committed.contains(form); });
    one.is_private = !one.masked.empty() || may_be_short_password(one.entry);
  }
  return settings;
}

}  // namespace ez::agents
