#include "cli/mcp_install/settings_text.h"

#include <algorithm>

namespace ez::cli::mcp_install {
namespace {

constexpr std::string_view kSettingsSpace = " \t\r\n";

KeyPath parent_key(const KeyPath& path) { return {path.begin(), path.end() - 1}; }

}  // namespace

std::string dotted(const KeyPath& path, std::size_t skipped) {
  std::string out;
  for (std::size_t i = skipped; i < path.size(); ++i) out += (i == skipped ? "" : ".") + path[i];
  return out;
}

Result<SettingsText> SettingsText::read(std::string text, Syntax syntax, std::string within) {
  SettingsText made;
  if (const std::size_t end = text.find_first_of("\r\n"); end != kNowhere && text[end] == '\r')
    made.line_end_ = text[end + 1] == '\n' ? "\r\n" : "\r";
  made.text_ = std::move(text);
  made.syntax_ = syntax;
  made.within_ = std::move(within);
  EZ_TRY(made.reread());
  return made;
}

Status SettingsText::reread() {
  EZ_ASSIGN(settings_, read_outline(text_, syntax_, within_));
  return {};
}

const Setting* SettingsText::find(const KeyPath& path) const {
  const auto found = std::ranges::find(settings_, path, &Setting::path);
  return found == settings_.end() ? nullptr : &*found;
}

bool SettingsText::has(const KeyPath& path) const {
  return std::ranges::any_of(settings_, [&](const Setting& one) { return is_within(one.path, path); });
}

std::vector<std::string> SettingsText::strings(const KeyPath& path) const {
  const Setting* found = find(path);
  return found == nullptr ? std::vector<std::string>() : found->strings;
}

std::string SettingsText::literal(const KeyPath& path) const {
  const Setting* found = find(path);
  return found == nullptr ? "" : text_.substr(found->value_begin, found->end - found->value_begin);
}

const Setting* SettingsText::last_member(std::size_t owner, std::size_t before) const {
  const auto found = std::find_if(settings_.rbegin(), settings_.rend(), [&](const Setting& one) {
    return one.owner == owner && one.begin < before;
  });
  return found == settings_.rend() ? nullptr : &*found;
}

Result<std::size_t> SettingsText::innermost_table(const KeyPath& path) const {
  std::size_t best = 0;
  for (std::size_t i = 1; i < settings_.size(); ++i) {
    const Setting& one = settings_[i];
    if (!is_within(path, one.path)) continue;
    if (one.kind == Setting::Kind::kValue) {
      return Error(Code::InvalidArgument,
                   dotted(one.path) + (syntax_ == Syntax::kJson ? " is not an object" : " is not a table"),
                   "Nothing was changed. Correct the file and try again.");
    }
    if (one.path.size() > settings_[best].path.size()) best = i;
  }
  return best;
}

std::size_t SettingsText::line_begin(std::size_t at) const {
  return at == 0 ? 0 : text_.find_last_of("\r\n", at - 1) + 1;
}

std::string SettingsText::indentation(std::size_t at) const {
  const std::size_t begin = line_begin(at);
  return text_.substr(begin, text_.find_first_not_of(" \t", begin) - begin);
}

Status SettingsText::set(const KeyPath& path, const std::string& value) {
  if (const Setting* found = find(path)) {
    text_.replace(found->value_begin, found->end - found->value_begin, value);
    return reread();
  }
  if (path.empty()) {
    append_paragraph(value);
    return reread();
  }
  if (syntax_ == Syntax::kJson && find(parent_key(path)) == nullptr) EZ_TRY(set(parent_key(path), "{}"));
  EZ_ASSIGN(const std::size_t owner, innermost_table(path));
  if (syntax_ == Syntax::kJson) {
    add_to_braces(owner, "\"" + path.back() + "\": " + value);
  } else if (settings_[owner].kind == Setting::Kind::kBraces) {
    add_to_braces(owner, dotted(path, settings_[owner].path.size()) + " = " + value);
  } else {
    add_to_section(owner, path, value);
  }
  return reread();
}

void SettingsText::append_paragraph(const std::string& lines) {
  if (!text_.empty()) text_ += text_.ends_with('\n') ? line_end_ : line_end_ + line_end_;
  text_ += lines + line_end_;
}

void SettingsText::add_to_braces(std::size_t owner, const std::string& member) {
  const Setting& braces = settings_[owner];
  const Setting* last = last_member(owner);
  const auto spans_lines = [&](const Setting& one) { return line_begin(one.end) > one.value_begin; };
  const bool unfolds = syntax_ == Syntax::kJson && last == nullptr && !spans_lines(braces) &&
                       (owner == 0 || spans_lines(settings_[braces.owner]));
  std::string added = last == nullptr ? "" : " ";
  if (unfolds || spans_lines(braces)) {
    const std::string step = settings_.size() > 1 ? indentation(settings_[1].begin) : "";
    added = line_end_ + (last != nullptr ? indentation(last->begin)
                                         : indentation(braces.begin) + (step.empty() ? "  " : step));
  }
  added += member;
  if (last != nullptr && last->comma != kNowhere) added += ',';
  if (unfolds) added += line_end_ + indentation(braces.begin);
  // Behind the comments that follow the last member, which are about that member.
  std::size_t at = text_.find_last_not_of(kSettingsSpace, braces.end - 2) + 1;
  if (const std::size_t end = text_.find_first_of("\r\n", at); end < braces.end) at = end;
  text_.insert(at, added);
  if (last != nullptr && last->comma == kNowhere) text_.insert(last->end, ",");
}

void SettingsText::add_to_section(std::size_t owner, const KeyPath& path, const std::string& value) {
  const Setting& section = settings_[owner];
  const KeyPath table = parent_key(path);
  const Setting* after = section.path == table ? &section : nullptr;
  for (const Setting& one : settings_) {
    if (one.owner == owner && is_within(one.path, table)) after = &one;
  }
  if (after == nullptr) {
    append_paragraph("[" + dotted(table) + "]" + line_end_ + path.back() + " = " + value);
    return;
  }
  text_.insert(std::min(text_.find_first_of("\r\n", after->end), text_.size()),
               line_end_ + indentation(after->begin) + dotted(path, section.path.size()) + " = " + value);
}

Status SettingsText::remove(const KeyPath& path) {
  // From the end, so that no key is left without its header. Members of braces go with them.
  const auto goes = [&](const Setting& one) {
    return is_within(one.path, path) &&
           (one.owner == kNowhere || settings_[one.owner].kind != Setting::Kind::kBraces ||
            !is_within(settings_[one.owner].path, path));
  };
  while (has(path)) {
    erase(*std::find_if(settings_.rbegin(), settings_.rend(), goes));
    EZ_TRY(reread());
  }
  return {};
}

void SettingsText::erase(const Setting& setting) {
  if (setting.comma != kNowhere) text_.erase(setting.comma, 1);
  const std::size_t line = line_begin(setting.begin);
  std::size_t begin = setting.begin;
  while (begin > line && (text_[begin - 1] == ' ' || text_[begin - 1] == '\t')) --begin;
  std::size_t end = setting.end;
  const std::size_t next = std::min(text_.find_first_not_of(" \t", end), text_.size());
  if (begin == line && (text_[next] == '\r' || text_[next] == '\n')) {
    end = next + (text_.compare(next, 2, "\r\n") == 0 ? 2 : 1);
    const bool follows_empty_line = std::string_view(text_).substr(0, begin).ends_with(line_end_ + line_end_);
    if (setting.owner == kNowhere && follows_empty_line) begin -= line_end_.size();
  }
  text_.erase(begin, end - begin);
  if (setting.owner == kNowhere || settings_[setting.owner].kind != Setting::Kind::kBraces) return;

  const Setting* previous = last_member(setting.owner, setting.begin);
  if (previous != nullptr && setting.comma == kNowhere) text_.erase(previous->comma, 1);
  const std::size_t inside = settings_[setting.owner].value_begin + 1;
  const std::size_t first = text_.find_first_not_of(kSettingsSpace, inside);
  if (text_[first] == '}') text_.erase(inside, first - inside);
}

}  // namespace ez::cli::mcp_install
