#include "runners/llm/search.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "base/display_text.h"
#include "base/re2_text.h"
#include "base/split.h"
#include "runners/llm/file_tools.h"
#include "runners/llm/text_file.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxSearchedFile = 2 * 1024 * 1024;
constexpr std::size_t kMaxShownLine = 300;
constexpr std::size_t kFewMatches = 10;
constexpr std::size_t kMaxUnfolded = 200;

// "[what: a, b and 3 more]"; nothing without names.
std::string note_naming(const std::string& what, std::vector<std::string> names, std::size_t most) {
  if (names.empty()) return {};
  const std::string more = names.size() > most ? " and " + std::to_string(names.size() - most) + " more" : "";
  names.resize(std::min(names.size(), most));
  return "[" + what + ": " + join_texts(names, ", ") + more + "]\n";
}

std::string note_on_ignored(const TreeListing& list) {
  return note_naming("ignored unless given as folder", list.ignored, 6);
}

// Folds the fullest of the deepest folders first, until the lines are few or only those of `top` are left.
std::vector<std::string> folded_paths(const std::vector<std::string>& files, std::size_t top) {
  std::map<std::string, std::size_t> counts;
  for (const std::string& path : files) {
    for (auto at = path.find('/', top); at != path.npos; at = path.find('/', at + 1))
      ++counts[path.substr(0, at + 1)];
  }
  std::vector<std::tuple<std::ptrdiff_t, std::size_t, std::string>> order;
  for (const auto& [folder, count] : counts) {
    if (count > 1) order.emplace_back(std::ranges::count(folder, '/'), count, folder);
  }
  std::sort(order.rbegin(), order.rend());
  std::set<std::string> lines(files.begin(), files.end());
  for (const auto& [depth, count, folder] : order) {
    if (lines.size() <= kMaxUnfolded) break;
    for (auto at = lines.lower_bound(folder); at != lines.end() && at->starts_with(folder);)
      at = lines.erase(at);
    lines.insert(folder + " (" + std::to_string(count) + " files)");
  }
  return {lines.begin(), lines.end()};
}

// Of a long line, the part with the match.
std::string matching_part(std::string_view line, const RE2& pattern) {
  auto match = re2_text(line);
  if (line.size() <= kMaxShownLine ||
      !pattern.Match(re2_text(line), 0, line.size(), RE2::UNANCHORED, &match, 1))
    return std::string(line);
  auto from = static_cast<std::size_t>(match.data() - line.data());
  from -= std::min(from, kMaxShownLine / 3);
  while (from > 0 && (line[from] & 0xC0) == 0x80) --from;
  return (from > 0 ? "…" : "") + clipped(line.substr(from), kMaxShownLine);
}

struct FileMatches {
  const std::string& path;
  std::vector<std::string_view> lines;
  std::vector<std::size_t> found = {};

  // Appends at most `most` matches, while `out` has room. Returns how many.
  std::size_t show(std::string& out, const RE2& pattern, std::size_t context, std::size_t most) const {
    std::size_t shown = 0;
    for (std::size_t next = 0; shown < std::min(most, found.size()) && out.size() < kMaxReadBytes / 2;
         ++shown) {
      const std::size_t match = found[shown];
      const std::size_t first = std::max(next, match - std::min(match, context));
      if (context > 0 && !out.empty() && (shown == 0 || first > next)) out += "--\n";
      next = std::min(match + context + 1, shown + 1 < found.size() ? found[shown + 1] : lines.size());
      for (std::size_t i = first; i < next; ++i) {
        const std::string number = std::to_string(i + 1);
        out += i == match ? path + ":" + number + ": " + matching_part(lines[i], pattern)
                          : number + "- " + clipped(lines[i], kMaxShownLine);
        out += '\n';
      }
    }
    return shown;
  }
};

}  // namespace

ToolAnswer list_tree(const TreeFiles& files, const std::string& folder, const std::string& glob) {
  const auto list = files.list(folder, glob);
  if (!list.ok()) return tool_failure(list.error());
  const std::vector<std::string> lines =
      glob.empty() ? folded_paths(list->files, TreeFiles::clean(folder)->size() + 1) : list->files;
  std::string out;
  for (std::size_t i = 0; i < std::min(kMaxListed, lines.size()); ++i) out += lines[i] + "\n";
  if (lines.size() > kMaxListed)
    out += "[… " + std::to_string(lines.size() - kMaxListed) + " more; give a folder or a glob]\n";
  if (!list->complete) out += "[the tree is too large to be listed whole]\n";
  for (std::size_t i = 0; i < std::min<std::size_t>(50, list->refused.size()); ++i)
    out += list->refused[i] + " (a link or special file, not readable here)\n";
  if (out.empty()) out = "(no files)\n";
  if (glob.empty() || lines.empty()) out += note_on_ignored(*list);
  return {shortened(out, kMaxReadBytes), false, std::nullopt};
}

ToolAnswer search_tree(const TreeFiles& files, const SearchRequest& request,
                       const std::function<bool()>& cancelled) {
  RE2::Options options;
  options.set_log_errors(false);
  options.set_case_sensitive(!request.ignore_case);
  options.set_max_mem(8 << 20);
  const RE2 pattern(request.pattern, options);
  if (!pattern.ok()) return tool_error("the pattern is not a regular expression (RE2): " + pattern.error());
  const auto list = files.list(request.folder, request.glob);
  if (!list.ok()) return tool_failure(list.error());
  std::string out;
  std::string with_context;
  std::vector<std::string> left_out;
  std::vector<std::string> unread;
  const auto context = static_cast<std::size_t>(std::clamp<std::int64_t>(request.context, 0, 50));
  std::size_t matches = 0;
  std::size_t searched = 0;
  for (const std::string& path : list->files) {
    if (cancelled() || searched > kMaxSearchedBytes) break;
    const auto bytes = files.read(path);
    if (!bytes.ok() || bytes->size() > kMaxSearchedFile) {
      if (!bytes.ok() || bytes->find('\0') == bytes->npos) unread.push_back(path);
      continue;
    }
    searched += bytes->size();
    const TextFile file(*bytes);
    if (file.is_binary()) continue;
    FileMatches here{path, split_ended<std::string_view>(file.text(), '\n')};
    for (std::size_t i = 0; i < here.lines.size(); ++i) {
      if (RE2::PartialMatch(re2_text(here.lines[i]), pattern)) here.found.push_back(i);
    }
    // One file, such as a lock file or a change log, must not take the room of all others.
    const std::size_t share = list->files.size() == 1 ? kMaxMatches : kMaxMatches / 5;
    const std::size_t shown = here.show(out, pattern, context, std::min(share, kMaxMatches - matches));
    matches += shown;
    if (shown < here.found.size())
      left_out.push_back(path + " (" + std::to_string(here.found.size() - shown) + ")");
    if (matches <= kFewMatches) here.show(with_context, pattern, 2, shown);
  }
  if (request.context < 0 && matches <= kFewMatches && with_context.size() < kMaxReadBytes / 8)
    out = with_context;
  if (matches == 0)
    out = "(no match in " + std::to_string(list->files.size()) + " files)\n" + note_on_ignored(*list);
  out += note_naming("more matches were left out", left_out, 30);
  out += note_naming("too large or unreadable, not searched", unread, 3);
  if (searched > kMaxSearchedBytes || !list->complete)
    out += "[the search ended early: too much text; give a folder or a glob]\n";
  return {shortened(out, kMaxReadBytes), false, std::nullopt};
}

}  // namespace ez::agents
