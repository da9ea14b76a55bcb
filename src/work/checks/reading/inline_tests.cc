#include "checks/reading/inline_tests.h"

#include <map>
#include <set>

#include "base/ascii.h"
#include "checks/reading/check_text.h"
#include "checks/reading/rewritten_tests.h"

namespace ez::agents::checks {
namespace {

std::string_view text_in(const TestFile& file, TextSpan span) {
  return std::string_view(file.text).substr(span.begin, span.end - span.begin);
}

std::map<std::string_view, const TestRegion*> regions_by_key(const TestFile& file) {
  std::map<std::string_view, const TestRegion*> out;
  for (const TestRegion& region : file.outline.regions) out.emplace(region.key, &region);
  return out;
}

// The text with each region replaced by what `fill` gives for it.
template <typename Fill>
std::string with_regions(const TestFile& file, const Fill& fill) {
  std::string out;
  std::size_t copied = 0;
  for (const TestRegion& region : file.outline.regions) {
    out.append(text_in(file, {copied, region.span.begin})).append(fill(region));
    copied = region.span.end;
  }
  return out.append(text_in(file, {copied, file.text.size()}));
}

// By key, the regions of `file` without the cases that `other` has neither by name nor by body, nor in
// `rewritten`.
std::map<std::string_view, std::string> shared_parts(const TestFile& file, const TestFile& other,
                                                     RewrittenTests rewritten) {
  std::set<std::string> known;
  for (const TestCase& test : other.outline.cases) known.insert({test.name, test.body()});
  std::multimap<std::string_view, TextSpan> left_out;
  for (const TestCase& test : file.outline.cases) {
    if (test.kind == TestKind::kCase && !known.contains(test.name) && !known.contains(test.body()) &&
        rewritten.rewrite_of(test) == Rewrite::kLoses)
      left_out.emplace(test.region, test.span);
  }
  std::map<std::string_view, std::string> out;
  for (const TestRegion& region : file.outline.regions) {
    std::string& text = out[region.key];
    std::size_t copied = region.span.begin;
    for (auto [each, end] = left_out.equal_range(region.key); each != end; ++each) {
      if (each->second.begin < copied || each->second.end > region.span.end) continue;
      text.append(text_in(file, {copied, each->second.begin}));
      copied = each->second.end;
    }
    text.append(text_in(file, {copied, region.span.end}));
  }
  return out;
}

std::vector<std::string_view> filled_lines(std::string_view text) {
  std::vector<std::string_view> lines = lines_of(text);
  std::erase_if(lines, [](std::string_view line) { return strip(line).empty(); });
  return lines;
}

}  // namespace

EarlierTests with_earlier_tests(const TestFile& before, const TestFile& after) {
  std::set<std::string> bodies;
  for (const TestCase& test : before.outline.cases) bodies.insert(test.body());
  RewrittenTests rewritten(after);
  for (const TestCase& test : after.outline.cases) {
    if (test.kind == TestKind::kCase && !bodies.contains(test.body())) rewritten.add(test, nullptr);
  }
  const auto earlier = shared_parts(before, after, std::move(rewritten));
  const auto later = shared_parts(after, before, RewrittenTests(before));
  bool changed = false;
  std::string text = with_regions(after, [&](const TestRegion& region) -> std::string_view {
    const auto found = earlier.find(region.key);
    if (found == earlier.end()) return region.is_helper ? text_in(after, region.span) : "";
    changed = changed || filled_lines(found->second) != filled_lines(later.at(region.key));
    return found->second;
  });
  return {std::move(text), changed};
}

std::string with_later_tests(const TestFile& before, const TestFile& after) {
  const auto earlier = regions_by_key(before);
  std::map<std::string_view, std::string> filled;
  std::string appended;
  const TestRegion* neighbour = nullptr;  // the last region that both have
  for (const TestRegion& region : after.outline.regions) {
    const std::string_view text = text_in(after, region.span);
    if (earlier.contains(region.key)) {
      neighbour = &region;
      filled[region.key] = text;
    } else if (neighbour != nullptr && neighbour->indent == region.indent) {
      filled[neighbour->key].append("\n").append(region.indent, ' ').append(text);
    } else if (region.indent == 0) {
      appended.append("\n").append(text).append("\n");
    }
  }
  return with_regions(before, [&](const TestRegion& region) { return filled[region.key]; }) + appended;
}

bool differs_beside_tests(const TestFile& before, const TestFile& after) {
  const auto nothing = [](const TestRegion&) { return ""; };
  return filled_lines(with_regions(before, nothing)) != filled_lines(with_regions(after, nothing));
}

}  // namespace ez::agents::checks
