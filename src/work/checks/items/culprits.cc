#include "checks/items/culprits.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <numeric>
#include <set>

namespace ez::agents::checks {
namespace {

bool has_name(std::string_view text, std::string_view name) {
  const auto is_letter_at = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = text.find(name); at != text.npos; at = text.find(name, at + 1)) {
    if ((at == 0 || !is_letter_at(at - 1)) && !is_letter_at(at + name.size())) return true;
  }
  return false;
}

// Without its folder and extension, as in an import or in "test_prices".
bool has_stem_of(std::string_view text, std::string_view path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return has_name(text, name.substr(0, name.find('.', 1)));
}

bool has_path_of(std::string_view text, const EditGroup& group) {
  return std::ranges::any_of(group, [&](const std::string& path) { return has_name(text, path); });
}

// From its first message on, since only the beginning reaches its agent.
std::string_view diagnostics_of(std::string_view failure, const EditGroup& group) {
  std::size_t first = failure.size();
  for (const std::string& path : group) first = std::min(first, failure.find(path));
  return failure.substr(failure.rfind('\n', first) + 1);
}

}  // namespace

std::vector<EditGroup> group_edits(const std::vector<BatchFile>& files) {
  std::vector<std::size_t> labels(files.size());
  std::iota(labels.begin(), labels.end(), 0);
  for (std::size_t i = 0; i < files.size(); ++i) {
    for (std::size_t k = 0; k < files.size(); ++k) {
      const std::size_t own = labels[i], other = labels[k];
      if (own != other && has_stem_of(files[i].text, files[k].path)) std::ranges::replace(labels, other, own);
    }
  }
  std::map<std::size_t, EditGroup> by_label;
  std::set<std::size_t> with_item;
  EditGroup all;
  for (std::size_t i = 0; i < files.size(); ++i) {
    by_label[labels[i]].push_back(all.emplace_back(files[i].path));
    if (files[i].is_item) with_item.insert(labels[i]);
  }
  if (with_item.size() < by_label.size()) return std::vector<EditGroup>{std::move(all)};
  std::vector<EditGroup> groups;
  for (auto& [label, group] : by_label) groups.push_back(std::move(group));
  return groups;
}

Result<std::vector<Culprit>> find_culprits(std::vector<EditGroup> groups, std::string failure,
                                           const FailureWith& failure_with, std::size_t most, Failing kind) {
  const auto try_first = [&](std::ptrdiff_t count) {
    EditGroup paths;
    for (auto group = groups.begin(); group != groups.begin() + count; ++group)
      paths.insert(paths.end(), group->begin(), group->end());
    return failure_with(paths);
  };
  const auto is_unnamed = [&](const EditGroup& group) {
    return std::ranges::none_of(group, [&](const std::string& path) { return has_stem_of(failure, path); });
  };
  const auto lacks_path = [&](const EditGroup& group) { return !has_path_of(failure, group); };
  std::vector<Culprit> culprits;
  while (kind == Failing::kDiagnostics) {
    const auto named = std::stable_partition(groups.begin(), groups.end(), lacks_path);
    if (named == groups.end()) break;
    for (auto group = named; group != groups.end(); ++group)
      culprits.push_back({*group, std::string(diagnostics_of(failure, *group))});
    groups.erase(named, groups.end());
    if (groups.empty()) return culprits;
    EZ_ASSIGN(const std::optional<std::string> rest, try_first(std::ssize(groups)));
    if (!rest) return culprits;
    failure = *rest;
  }
  most += culprits.size();
  // The check passes with the first `good` groups, and fails with the first `bad`.
  for (std::ptrdiff_t good = 0; good < std::ssize(groups);) {
    if (culprits.size() == most) return std::vector<Culprit>();
    const auto with_stem = std::stable_partition(groups.begin() + good, groups.end(), is_unnamed);
    const auto with_path = std::stable_partition(with_stem, groups.end(), lacks_path);
    for (std::ptrdiff_t bad = std::ssize(groups); bad - good > 1;) {
      std::ptrdiff_t count = std::midpoint(good, bad);
      for (const std::ptrdiff_t border : {with_stem - groups.begin(), with_path - groups.begin()}) {
        if (good < border && border < bad) count = border;
      }
      EZ_ASSIGN(const std::optional<std::string> failed, try_first(count));
      (failed ? bad : good) = count;
      if (failed) failure = *failed;
    }
    culprits.push_back({*(groups.begin() + good), failure});
    groups.erase(groups.begin() + good);
    if (good == std::ssize(groups)) break;
    EZ_ASSIGN(const std::optional<std::string> rest, try_first(std::ssize(groups)));
    if (!rest) break;
    failure = *rest;
  }
  return culprits;
}

}  // namespace ez::agents::checks
