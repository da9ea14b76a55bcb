#include "languages/commands.h"
#include <algorithm>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxFilledBytes = 64 * 1024;

void leave_folder(std::string& folder) {
  folder.pop_back();
  folder.erase(folder.rfind('/') + 1);
}

}  // namespace

std::string Invocation::word(std::size_t index) const {
  return index < words.size() ? without_quotes(words[index]) : "";
}

std::string Invocation::rest(std::size_t index) const {
  std::string text;
  for (; index < words.size(); ++index) text += " " + words[index];
  return text;
}

std::vector<std::string> Invocation::take_values(std::string_view names) {
  std::vector<std::string> values;
  for (std::size_t i = 1; i < words.size() && words[i] != "--"; ++i) {
    const std::string option = word(i);
    const std::size_t equals = option.find('=');
    if (!is_listed(names, option.substr(0, equals))) continue;
    words[i].clear();
    values.push_back(equals == std::string::npos ? word(++i) : option.substr(equals + 1));
    if (i < words.size()) words[i].clear();
  }
  std::erase(words, "");
  return values;
}

bool Invocation::take_flag(std::string_view names) {
  const auto end = std::find(words.begin() + 1, words.end(), "--");
  const auto kept =
      std::remove_if(words.begin() + 1, end, [&](const auto& one) { return is_listed(names, one); });
  const bool found = kept != end;
  words.erase(kept, end);
  return found;
}

std::string Invocation::take_passed_on() {
  const auto at = static_cast<std::size_t>(std::find(words.begin() + 1, words.end(), "--") - words.begin());
  std::string text = rest(at + 1);
  words.resize(at);
  return text;
}

std::vector<std::string> Invocation::operands() const {
  std::vector<std::string> found;
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (!word(i).starts_with('-')) found.push_back(word(i));
  }
  return found;
}

std::vector<std::string> command_words(std::string_view line) {
  static const RE2 kWord(R"re(((?:'[^']*'|"(?:\\.|[^"\\])*"|\$\([^()]*\)|\\.|\S)+))re", RE2::Latin1);
  std::vector<std::string> words;
  re2::StringPiece rest = re2_text(line);
  for (std::string word; RE2::FindAndConsume(&rest, kWord, &word);) words.push_back(word);
  return words;
}

std::string without_quotes(std::string_view word) {
  std::string text;
  char quote = 0;
  for (const char c : word) {
    if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    } else if (c == quote) {
      quote = 0;
    } else {
      text += c;
    }
  }
  return text;
}

std::string folder_after(const std::string& folder, std::string_view path) {
  std::string out = folder;
  if (path.starts_with(kTopInSandbox)) {
    out.clear();
    path.remove_prefix(kTopInSandbox.size());
  } else if (path.starts_with('/')) {
    return "../";
  }
  for (const std::string_view name : words_of(path, "/")) {
    if (name == ".." && (out.empty() || out == "../")) return "../";
    if (name == "..") leave_folder(out);
    if (name != ".." && name != ".") out.append(name).push_back('/');
  }
  return out;
}

std::optional<std::string> folder_with(const FileTree& top, std::string folder, std::string_view names) {
  for (; !top.in(folder).has_any(names); leave_folder(folder)) {
    if (folder.empty()) return std::nullopt;
  }
  return folder;
}

std::string fill_between(std::string_view text, std::string_view open, std::string_view close,
                         const std::function<std::string(const std::string&)>& value_of) {
  std::string out;
  while (out.size() + text.size() <= kMaxFilledBytes) {
    const std::size_t begin = text.find(open), end = text.find(close, begin);
    if (end == std::string_view::npos) return out.append(text);
    out.append(text.substr(0, begin));
    out += value_of(std::string(strip(text.substr(begin + open.size(), end - begin - open.size()))));
    text.remove_prefix(end + close.size());
  }
  return std::string(kUnknownValue);
}

std::string fill_variables(std::string_view text, const Value& variables) {
  static const RE2 kUse(R"((\$(?:(\w+|[@*])|\{(\w+|[@*])(:?[-=][^{}]*)?\})))", RE2::Latin1);
  std::string out;
  char quote = 0;
  while (!text.empty()) {
    if (out.size() > kMaxFilledBytes) return std::string(kUnknownValue);
    std::string use(text.substr(0, text[0] == '\\' ? 2 : 1)), plain, braced, fallback;
    if (re2::StringPiece rest = re2_text(text); use == "$" && quote != '\'')
      RE2::Consume(&rest, kUse, &use, &plain, &braced, &fallback);
    if ((use == "'" || use == "\"") && (quote == 0 || quote == use[0])) quote = quote == 0 ? use[0] : '\0';
    const Value* value = plain.empty() && braced.empty() ? nullptr : variables.find(plain + braced);
    if (!fallback.empty() && (value == nullptr || scalar_text(*value).empty())) {
      out += fallback.substr(fallback[0] == ':' ? 2 : 1);
    } else {
      out += value == nullptr ? use : scalar_text(*value);
    }
    text.remove_prefix(use.size());
  }
  return out;
}

std::string export_line(const std::string& name, const std::string& value) {
  if (name.empty() || !is_alphanumeric_or(name, "_") || contains(value, "$")) return "";
  return "export " + name + "=" + pasteable_word(value) + "\n";
}

}  // namespace ez::languages
