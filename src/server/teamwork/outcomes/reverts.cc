#include "teamwork/outcomes/reverts.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

namespace ez::teamwork {
namespace {

constexpr std::size_t kShortestId = 7;

// Commit ids, which may be abbreviated, and "#NUMBER"; without those, '"' and a subject.
std::vector<std::string> reverted_names(const LoggedCommit& commit) {
  static const RE2 gitea(R"((?i)^revert(?: commit)? ([0-9a-f]{7,64})\b)");
  static const RE2 sentence(R"((?m)^(?:\* )?This reverts commits?\s((?:[0-9a-f]{7,64}\b(?:,|\s|and)*)+))");
  static const RE2 id("([0-9a-f]{7,64})");
  static const RE2 request(R"((?m)^(?:This reverts merge request \S*!|Reverts [\w./-]*#|)"
                           R"(Merge pull request #\d+ from \S+/revert-)(\d+)\b)");
  static const RE2 quoted(R"re(^Revert "(.+)")re");
  std::string found;
  if (RE2::PartialMatch(commit.message, gitea, &found)) return {found};  // the old message follows
  std::vector<std::string> names;
  for (re2::StringPiece rest(commit.message), ids; RE2::FindAndConsume(&rest, sentence, &ids);) {
    while (RE2::FindAndConsume(&ids, id, &found)) names.push_back(found);
  }
  for (re2::StringPiece rest(commit.message); RE2::FindAndConsume(&rest, request, &found);)
    names.push_back("#" + found);
  if (names.empty() && RE2::PartialMatch(commit.message, quoted, &found)) names.push_back('"' + found);
  return names;
}

// The landings so far, under all names by which a revert can refer to them.
class LandingIndex {
 public:
  void add(const Landing& landing, std::size_t place) {
    for (const LoggedCommit& commit : landing.commits) ids_[commit.id] = place;
    const std::string subject = '"' + landing.top().subject();
    names_[subject] = names_[subject.substr(0, subject.rfind(" (#"))] = place;
    add(landing.number, landing.effect, place);
  }

  void add(std::int64_t number, std::uint64_t effect, std::size_t place) {
    if (number != 0) names_["#" + std::to_string(number)] = place;
    if (effect != 0) effects_[effect] = place;
  }

  [[nodiscard]] std::set<std::size_t> undone_by(const Landing& landing) const {
    std::set<std::size_t> places;
    if (landing.effect == 0) return places;
    std::set<std::string> withdrawn;  // within the landing, whose newer commits come first
    for (const LoggedCommit& commit : landing.commits) {
      if (withdrawn.contains(commit.id.substr(0, kShortestId))) continue;
      for (const std::string& name : reverted_names(commit)) {
        withdrawn.insert(name.substr(0, kShortestId));
        if (const auto at = names_.find(name); at != names_.end()) places.insert(at->second);
        if (const auto at = ids_.lower_bound(name); at != ids_.end() && at->first.starts_with(name))
          places.insert(at->second);
      }
    }
    if (const auto at = effects_.find(0 - landing.effect); at != effects_.end()) places.insert(at->second);
    return places;
  }

 private:
  std::map<std::string, std::size_t> ids_;
  std::map<std::string, std::size_t> names_;
  std::map<std::uint64_t, std::size_t> effects_;
};

}  // namespace

std::vector<RevertState> find_reverts(const Mainline& line, const std::vector<LandedSpan>& known) {
  std::multimap<std::size_t, LandedSpan> spans;
  for (const LandedSpan& span : known) spans.emplace(span.last, span);
  LandingIndex index;
  std::vector<std::set<std::size_t>> undone(line.size());
  for (std::size_t i = 0; i < line.size(); ++i) {
    const std::set<std::size_t> named = undone[i] = index.undone_by(line[i]);
    // The revert of a revert may quote its message.
    for (const std::size_t revert : named) {
      for (const std::size_t original : undone[revert]) undone[i].erase(original);
    }
    for (const std::size_t merge : std::set(undone[i])) {
      for (std::size_t part = merge - line[merge].unfolded; part < merge; ++part) {
        if (undone[part].empty() && !spans.contains(merge)) undone[i].insert(part);
      }
    }
    index.add(line[i], i);
    for (auto [at, end] = spans.equal_range(i); at != end; ++at) {
      std::uint64_t effect = 0;
      for (std::size_t part = at->second.first; part <= i; ++part) {
        if (line[part].depth == line[i].depth) effect += line[part].effect;
      }
      index.add(at->second.number, effect, i);
    }
  }
  std::vector<RevertState> states(line.size());
  for (std::size_t i = line.size(); i-- > 0;) {
    states[i].is_revert = !undone[i].empty();
    if (!states[i].reverted_by.empty()) continue;
    for (const std::size_t place : undone[i]) states[place].reverted_by = line[i].top().id;
  }
  return states;
}

}  // namespace ez::teamwork
