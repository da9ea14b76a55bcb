#include "knowledge/credentials.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "telemetry/redact.h"

namespace ez::knowledge {
namespace {

// Capitals, small letters and digits take turns more often than in any name. Hashes have one case, and stay.
bool looks_random(std::string_view word) {
  enum Kind { kOther, kDigit, kCapital, kSmall };
  std::array<std::size_t, 4> counts{};
  std::size_t turns = 0;
  Kind before = kOther;
  for (const char c : word) {
    const Kind kind = c >= 'a'               ? kSmall
                      : c >= 'A' && c <= 'Z' ? kCapital
                      : c >= '0' && c <= '9' ? kDigit
                                             : kOther;
    ++counts[kind];
    if (kind == kOther) continue;
    if (before != kOther && kind != before && !(before == kCapital && kind == kSmall)) ++turns;
    before = kind;
  }
  return counts[kDigit] > 0 && 5 * std::min(counts[kCapital], counts[kSmall]) >= word.size() &&
         10 * turns >= 3 * word.size();
}

// Not the name of a variable, as in PASSWORD=$DB_PASSWORD, nor what was cut already.
bool is_literal_value(std::string_view value) {
  static const RE2 variable(R"re("?\$(?:[A-Z_][A-Z0-9_]*|\{\w+\})"?[.,;`]*|\[redacted\]\W*)re");
  return !RE2::FullMatch(re2::StringPiece(value.data(), value.size()), variable);
}

// Not the next word of a sentence, as in "the password is wrong".
bool is_no_plain_word(std::string_view value) {
  static const RE2 word(R"(\(?\pL?[\p{Ll}'-]*[.,;:!?)]*)");
  return is_literal_value(value) &&
         (value.starts_with('\'') || !RE2::FullMatch(re2::StringPiece(value.data(), value.size()), word));
}

// Cuts out what the one group of its pattern matches.
class CredentialRule {
 public:
  explicit CredentialRule(const std::string& pattern, bool (*applies)(std::string_view) = nullptr)
      : pattern_(pattern, RE2::Latin1), applies_(applies) {}

  void cut_from(std::string& text) const {
    re2::StringPiece found[2];
    for (std::size_t at = 0; pattern_.Match(text, at, text.size(), RE2::UNANCHORED, found, 2);) {
      const std::string_view value(found[1].data(), found[1].size());
      const auto begin = static_cast<std::size_t>(value.data() - text.data());
      const bool cuts = applies_ == nullptr || applies_(value);
      at = begin + (cuts ? telemetry::kRedacted.size() : value.size());
      if (cuts) text.replace(begin, value.size(), telemetry::kRedacted);
    }
  }

 private:
  const RE2 pattern_;
  bool (*const applies_)(std::string_view);
};

}  // namespace

std::string without_credentials(std::string text) {
  static const std::string name =
      R"((?i)(?:pass(?:word|wd|phrase)|_pass|pwd|secret|token|credentials?|cookie|)"
      R"((?:api|access|account|private|secret|signing)[_ -]?key))";
  static const std::string value = R"(("(?:[^"\\\n]|\\.)+"|'[^'\n]+'|`[^`\n]+`|[^\s:=]\S{3,}))";
  static const CredentialRule rules[] = {
      CredentialRule(R"((?s)(-----BEGIN [A-Z ]*PRIVATE.*?)(?:-----END |$))"),
      CredentialRule(R"(([A-Za-z0-9+/=\s]+)-----END [A-Z ]*PRIVATE)"),
      CredentialRule(
          R"((?:^|[^A-Za-z]|\\[nt]|%3D)((?:sk-|[sr]k_live_|gh[opsur]_|github_pat_|glpat-|xox[abprs]-|)"
          R"(AKIA|ASIA|AIza|hv[sb]\.|eyJ|ez[gijkls]_|pypi-AgE|whsec_)[^\s"'`,;)]{16,}))"),
      CredentialRule(R"(://[^\s/:@]*:([^\s/]+)@)", is_literal_value),
      CredentialRule(R"(https?://([\w-]{20,})@)"),
      CredentialRule(name + R"([\\"'*`]*[ \t]*(?::=|=>|:\*\*|[:=])[ \t]*)" + value, is_literal_value),
      CredentialRule(R"(--[\w-]*)" + name + " +" + value, is_literal_value),
      CredentialRule(R"(\s(?:-u|--user)[ =]["']?[^\s:]+:([^\s"']{5,}))", is_literal_value),
      CredentialRule(R"(\b(?:sshpass +-p *|mysql\w*(?: +\S+){0,8}? +-p|login(?: +\S+){0,4}? +-p +))" + value,
                     is_literal_value),
      CredentialRule(R"((?i)\bpass(?:word|phrase) +)" + value, is_no_plain_word),
      CredentialRule(
          R"((?i)\b(?:pass(?:word|phrase)|secret|token|api key)(?: +\S+){0,4}? +(?:is|was|to):? +)" + value,
          is_no_plain_word),
      CredentialRule(R"(([\w+/-]{20,}))", looks_random),
      CredentialRule(R"(([A-Za-z0-9]{20,}))", looks_random)};
  for (const CredentialRule& rule : rules) rule.cut_from(text);
  return text;
}

}  // namespace ez::knowledge
