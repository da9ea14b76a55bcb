#include "checks/reading/project_files.h"

#include <re2/re2.h>

#include <set>

#include "base/re2_text.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "config/source_tree.h"
#include "languages/ecosystem.h"

namespace ez::agents::checks {
namespace {

// A dependency that is there already could be exchanged for a package of the agent's own.
bool redirects_dependency(std::string_view before, std::string_view after) {
  static const RE2 kLocal(R"(([\w@./-]+)(?:)" +
                          languages::pattern_of_all(&languages::Ecosystem::redirects_package) + ")");
  const auto local_names = [](std::string_view text) {
    std::set<std::string> names;
    re2::StringPiece rest = re2_text(text);
    for (std::string name; RE2::FindAndConsume(&rest, kLocal, &name);) names.insert(name);
    return names;
  };
  const std::set<std::string> known = local_names(before);
  const std::vector<std::string_view> words = words_of(before, " \t\r\n\"'=<>~,;[");
  const std::set<std::string_view> named(words.begin(), words.end());
  for (const std::string& name : local_names(after)) {
    if (!known.contains(name) && named.contains(name)) return true;
  }
  return false;
}

}  // namespace

bool only_declares_product(std::string_view before, std::string_view after) {
  const auto members_of = [](std::string_view text) {
    config::SourceError error;
    const auto tree = config::SourceTree::parse(text.empty() ? "{}" : text, error, {256 * 1024, 16, 10'000});
    return tree == nullptr ? Value() : tree->to_value(tree->root());
  };
  const Value was = members_of(before);
  const Value now = members_of(after);
  if (!was.is_map() || !now.is_map()) return false;
  const Value old_services = member_at(was, "services");
  const Value new_services = member_at(now, "services");
  for (const Value* file : {&was, &now}) {
    for (const auto& [key, value] : file->as_map()) {
      if (key != "product" && key != "services" && member_at(was, key) != member_at(now, key)) return false;
      if (key != "services" || !value.is_map()) continue;
      for (const auto& [name, service] : value.as_map()) {
        const bool is_added = old_services.find(name) == nullptr && service.find("run") == nullptr &&
                              service.find("ready") == nullptr && service.find("migrate") == nullptr;
        if (!is_added && member_at(old_services, name) != member_at(new_services, name)) return false;
      }
    }
  }
  return true;
}

bool keeps_check_settings(std::string_view path, std::string_view before, std::string_view after) {
  const std::string_view name = file_name(path);
  if (redirects_dependency(before, after)) return false;
  return languages::keeps_settings({name, before, after});
}

std::string with_new_sources(std::string_view before, std::string_view after,
                             const std::vector<std::string>& sources) {
  static const RE2 kSource(R"([\w./][\w./-]*\.(?:c|cc|cpp|cxx|h|hh|hpp|m|mm|cu|S|o|f90|proto|java))");
  constexpr std::string_view kBetween = " \t\\(),'\"";
  std::set<std::string_view> stems;
  for (const std::string& source : sources) stems.insert(file_stem(source));
  const auto other_words = [&](std::string_view line) {
    std::vector<std::string_view> words = words_of(line, kBetween);
    std::erase_if(words, [&](std::string_view word) {
      return stems.contains(file_stem(word)) && RE2::FullMatch(re2_text(word), kSource) &&
             !contains(before, word);
    });
    return words;
  };
  const std::vector<std::string_view> old_lines = lines_of(before);
  std::string out;
  std::size_t next = 0;
  bool names_any = false;
  bool in_new_part = false;  // what follows a line that is left out belongs to that
  for (const std::string_view line : lines_of(after)) {
    const std::vector<std::string_view> words = other_words(line);
    const bool names_source = words.size() != words_of(line, kBetween).size();
    const bool is_old =
        next < old_lines.size() &&
        (line == old_lines[next] || (!words.empty() && words == other_words(old_lines[next])));
    in_new_part = !is_old && (in_new_part || !words.empty() || !names_source);
    if (in_new_part) continue;
    if (is_old) ++next;
    names_any = names_any || names_source;
    out.append(line).push_back('\n');
  }
  return names_any && next == old_lines.size() ? out : std::string(before);
}

}  // namespace ez::agents::checks
