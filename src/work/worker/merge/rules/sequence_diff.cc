#include "worker/merge/rules/sequence_diff.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <unordered_map>

namespace ez::agents::rules {
namespace {

constexpr std::size_t kMaxDiffSteps = 4'000'000;
constexpr std::size_t kMaxShift = 100;
using IndexPairs = std::vector<std::pair<std::size_t, std::size_t>>;

// The longest chain of elements that both parts have exactly once.
IndexPairs unique_pairs(Sequence base, Sequence side) {
  struct Seen {
    int in_base = 0;
    int in_side = 0;
    std::size_t at = 0;
  };
  std::unordered_map<std::string_view, Seen> seen;
  for (const std::string_view element : base) ++seen[element].in_base;
  for (std::size_t j = 0; j < side.size(); ++j) {
    Seen& one = seen[side[j]];
    ++one.in_side;
    one.at = j;
  }
  IndexPairs all;
  std::vector<std::size_t> ends, before;  // of chains by their length, and of each pair in its chain
  for (std::size_t i = 0; i < base.size(); ++i) {
    const Seen& one = seen[base[i]];
    if (one.in_base != 1 || one.in_side != 1) continue;
    const auto place =
        std::ranges::lower_bound(ends, one.at, {}, [&](std::size_t k) { return all[k].second; });
    before.push_back(place == ends.begin() ? 0 : *(place - 1));
    if (place == ends.end()) {
      ends.push_back(all.size());
    } else {
      *place = all.size();
    }
    all.emplace_back(i, one.at);
  }
  IndexPairs chain(ends.size());
  for (std::size_t n = ends.size(), k = n == 0 ? 0 : ends.back(); n > 0; k = before[k]) chain[--n] = all[k];
  return chain;
}

// The pairs (i, j), ascending in both, with the highest total weight. A weight of 0 is no pair.
IndexPairs best_pairs(std::size_t rows, std::size_t columns,
                      const std::function<int(std::size_t, std::size_t)>& weight) {
  std::vector<int> table((rows + 1) * (columns + 1));
  const auto best = [&](std::size_t i, std::size_t j) -> int& { return table[i * (columns + 1) + j]; };
  for (std::size_t i = rows; i-- > 0;) {
    for (std::size_t j = columns; j-- > 0;)
      best(i, j) = std::max({best(i + 1, j), best(i, j + 1), best(i + 1, j + 1) + weight(i, j)});
  }
  IndexPairs pairs;
  for (std::size_t i = 0, j = 0; i < rows && j < columns;) {
    if (const int own = weight(i, j); own > 0 && best(i, j) == best(i + 1, j + 1) + own) {
      pairs.emplace_back(i++, j++);
    } else {
      ++(best(i + 1, j) >= best(i, j + 1) ? i : j);
    }
  }
  return pairs;
}

Edits unshifted_edits(Sequence base, Sequence side) {
  Edits done, open{{0, base.size(), 0, side.size()}};
  std::size_t steps = 0;
  while (!open.empty()) {
    Edit part = open.back();
    open.pop_back();
    while (!part.inserts() && !part.deletes() && base[part.begin] == side[part.side_begin]) {
      ++part.begin;
      ++part.side_begin;
    }
    while (!part.inserts() && !part.deletes() && base[part.end - 1] == side[part.side_end - 1]) {
      --part.end;
      --part.side_end;
    }
    const Sequence was = base.subspan(part.begin, part.end - part.begin);
    const Sequence now = side.subspan(part.side_begin, part.side_end - part.side_begin);
    if (was.empty() && now.empty()) continue;
    IndexPairs pairs;
    steps += was.size() + now.size();
    if (!was.empty() && !now.empty() && steps < kMaxDiffSteps) {
      pairs = unique_pairs(was, now);
      if (pairs.empty() && steps + was.size() * now.size() < kMaxDiffSteps) {
        steps += was.size() * now.size();
        pairs = best_pairs(was.size(), now.size(),
                           [&](std::size_t i, std::size_t j) { return was[i] == now[j] ? 1 : 0; });
      }
    }
    if (pairs.empty()) {
      done.push_back(part);
      continue;
    }
    for (auto pair = pairs.rbegin(); pair != pairs.rend(); ++pair) {
      const std::size_t i = part.begin + pair->first, j = part.side_begin + pair->second;
      open.push_back({i + 1, part.end, j + 1, part.side_end});
      part.end = i;
      part.side_end = j;
    }
    open.push_back(part);
  }
  return done;
}

Edit shifted_up(const Edit& edit) {
  return {edit.begin - 1, edit.end - 1, edit.side_begin - 1, edit.side_end - 1};
}
Edit shifted_down(const Edit& edit) {
  return {edit.begin + 1, edit.end + 1, edit.side_begin + 1, edit.side_end + 1};
}

}  // namespace

Edits diff_sequences(Sequence base, Sequence side, const std::function<int(const Edit&)>& cost) {
  Edits edits = unshifted_edits(base, side);
  for (std::size_t k = 0; k < edits.size(); ++k) {
    if (!edits[k].inserts()) continue;
    // It stays apart from its neighbours, so that no two edits insert at one place.
    const std::size_t first = k == 0 ? 0 : edits[k - 1].end + 1;
    const std::size_t last = k + 1 == edits.size() ? base.size() : edits[k + 1].begin - 1;
    Edit at = edits[k];
    for (std::size_t n = 0; n < kMaxShift && at.begin > first; ++n) {
      if (side[at.side_begin - 1] != side[at.side_end - 1]) break;
      at = shifted_up(at);
    }
    edits[k] = at;
    int lowest = cost(at);
    for (std::size_t n = 0; n < 2 * kMaxShift && at.end < last; ++n) {
      if (side[at.side_begin] != side[at.side_end]) break;
      at = shifted_down(at);
      if (const int here = cost(at); here <= lowest) {
        lowest = here;
        edits[k] = at;
      }
    }
  }
  return edits;
}

std::vector<EditGroup> group_edits(const Edits& ours, const Edits& theirs) {
  std::vector<std::pair<Edit, std::size_t>> all;
  for (const Edit& edit : ours) all.emplace_back(edit, 0);
  for (const Edit& edit : theirs) all.emplace_back(edit, 1);
  std::ranges::sort(all, {},
                    [](const auto& one) { return std::tuple(one.first.begin, one.first.end, one.second); });
  std::vector<EditGroup> groups;
  std::array<Edit, 2> latest;
  const auto in_side = [&](std::size_t side, std::size_t at) {
    return latest[side].side_end + at - latest[side].end;
  };
  for (std::size_t k = 0; k < all.size();) {
    const std::size_t begin = all[k].first.begin;
    std::size_t end = all[k].first.end;
    const std::array<std::size_t, 2> starts{in_side(0, begin), in_side(1, begin)};
    std::array<bool, 2> by{};
    for (; k < all.size() && (all[k].first.begin < end || all[k].first.end == begin); ++k) {
      end = std::max(end, all[k].first.end);
      latest[all[k].second] = all[k].first;
      by[all[k].second] = true;
    }
    groups.push_back(
        {{begin, end, starts[0], in_side(0, end)}, {begin, end, starts[1], in_side(1, end)}, by[0], by[1]});
  }
  return groups;
}

}  // namespace ez::agents::rules
