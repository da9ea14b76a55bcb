// A product with hidden truth, for the world of goals: a commit knows which features work in it. A script is
// any text; it passes when every `has<N>` in it names a feature that works, and it has no `never<N>`.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ez::sim {

using Features = std::uint64_t;  // a bit each
inline constexpr int kFirstGroundwork = 40;
inline constexpr int kSuiteFeature = 63;

[[nodiscard]] inline Features feature_bit(int feature) { return Features{1} << feature; }
[[nodiscard]] inline std::string feature_check(int feature) { return "has<" + std::to_string(feature) + ">"; }

// The numbers behind each `word<` of a text.
[[nodiscard]] inline Features features_named(std::string_view text, std::string_view word) {
  Features named = 0;
  for (std::size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1))
    named |= feature_bit(std::stoi(std::string(text.substr(at + word.size(), 3))));
  return named;
}

class ModelProduct {
 public:
  struct Patch {
    Features makes = 0;
    Features breaks = 0;
    bool conflicts = false;  // with any commit but its base
    std::string base = {};
    std::string task = {};    // empty: a person made it
    std::string parent = {};  // a patch that comes with it
  };
  static constexpr std::string_view kStart = "start";
  static constexpr std::string_view kBase = "main";

  void begin_with(Features works) { commits_[std::string(kStart)] = {works, {}, {}}; }
  std::string add(Patch patch) {
    const std::string name = "patch-" + std::to_string(patches_.size());
    patches_.emplace(name, std::move(patch));
    return name;
  }
  [[nodiscard]] Features works(const std::string& commit) const { return commits_.at(commit).works; }
  [[nodiscard]] bool passes(std::string_view script, const std::string& commit) const {
    return features_named(script, "never<") == 0 && (features_named(script, "has<") & ~works(commit)) == 0;
  }
  [[nodiscard]] bool contains(const std::string& commit, const std::string& patch) const {
    return std::ranges::count(commits_.at(commit).patches, patch) != 0;
  }
  [[nodiscard]] bool conflicts(const std::string& commit, const std::string& patch) const {
    return patches_.at(patch).conflicts && patches_.at(patch).base != commit && !contains(commit, patch);
  }
  // The same merge gives the same commit.
  std::string merge(const std::string& commit, const std::string& patch) {
    if (contains(commit, patch)) return commit;
    const auto [name, first] =
        merges_.try_emplace({commit, patch}, "commit-" + std::to_string(merges_.size()));
    if (!first) return name->second;
    const std::string& parent = patches_.at(patch).parent;
    Commit& merged = commits_[name->second] = commits_.at(parent.empty() ? commit : merge(commit, parent));
    merged.before = commit;
    merged.works = (merged.works & ~patches_.at(patch).breaks) | patches_.at(patch).makes;
    merged.patches.push_back(patch);
    return name->second;
  }
  // The merge since which the script fails, and its task; empty: it has never passed.
  [[nodiscard]] std::pair<std::string, std::string> culprit(std::string_view script,
                                                            std::string commit) const {
    for (; commit != kStart; commit = commits_.at(commit).before) {
      const Commit& merged = commits_.at(commit);
      if (passes(script, merged.before)) return {commit, patches_.at(merged.patches.back()).task};
    }
    return {};
  }

  std::map<std::string, std::string> people;  // their newest patch, by branch
  std::string tip = std::string(kStart);      // of the goal's branch

 private:
  struct Commit {
    Features works = 0;
    std::vector<std::string> patches;
    std::string before;
  };
  std::map<std::string, Patch> patches_;
  std::map<std::string, Commit> commits_;
  std::map<std::pair<std::string, std::string>, std::string> merges_;
};

}  // namespace ez::sim
