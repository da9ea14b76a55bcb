#include "checks/hunks/hunk_set.h"

#include <re2/re2.h>

#include <algorithm>

#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/reading/word_set.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxLinesInsideHunk = 6;  // that are unchanged, as in git
constexpr std::string_view kImportPiece = " import", kTestPiece = " test";

// Changed lines that are one definition or its beginning, imports, tests, or (without a name) other code.
struct EditPiece {
  std::string_view name;
  LineRange lines;
  bool is_whole_block = false;
};

std::vector<EditPiece> pieces_of_edit(const ProgramText& text, LineRange range) {
  using Kind = ProgramText::Kind;
  std::vector<EditPiece> pieces;
  for (std::size_t at = range.begin; at < range.end; at = pieces.back().lines.end) {
    const auto block =
        std::ranges::lower_bound(text.blocks(), at, {}, [](const auto& one) { return one.lines.begin; });
    if (block != text.blocks().end() && block->lines.begin == at) {
      pieces.push_back(
          {block->name, {at, std::min(block->lines.end, range.end)}, block->lines.end <= range.end});
      continue;
    }
    const Kind kind = text.kind(at);
    const std::string_view name = kind == Kind::kImport ? kImportPiece
                                  : kind == Kind::kTest ? kTestPiece
                                                        : "";
    if (pieces.empty() || (kind != Kind::kInert && pieces.back().name != name))
      pieces.push_back({name, {at, at}});
    ++pieces.back().lines.end;
  }
  return pieces;
}

// Definitions that are only deleted are left out: no test notices when unused code comes back.
std::vector<LineEdit> split_edit(const ChangedProgram& file, const LineEdit& edit) {
  const std::vector<EditPiece> added = pieces_of_edit(file.after, edit.after);
  std::vector<LineEdit> parts;
  std::size_t next = 0, position = edit.after.begin;
  const auto take_next = [&](LineRange before) {
    parts.push_back({before, added[next++].lines});
    position = parts.back().after.end;
  };
  for (const EditPiece& removed : pieces_of_edit(file.before, edit.before)) {
    const bool has_code = !file.before.trimmed(removed.lines).empty();
    if (!has_code && removed.name != kImportPiece) continue;
    std::size_t match = next;
    while (match < added.size() &&
           (added[match].name != removed.name || has_code == file.after.trimmed(added[match].lines).empty()))
      ++match;
    if (match < added.size()) {
      while (next < match) take_next({removed.lines.begin, removed.lines.begin});
      take_next(removed.lines);
    } else if (!removed.is_whole_block) {
      if (has_code && !file.after.trimmed(edit.after).empty()) return {edit};
      parts.push_back({removed.lines, {position, position}});
    }
  }
  while (next < added.size()) take_next({edit.before.end, edit.before.end});
  return parts;
}

// Whether `imports` has a name that `others` lacks and `code` uses.
bool imports_for(const WordSet& imports, const WordSet& others, const WordSet& code) {
  return std::ranges::any_of(imports,
                             [&](const auto& word) { return !others.contains(word) && code.contains(word); });
}

std::string with_edits_undone(const ChangedProgram& file, std::vector<LineEdit> edits) {
  std::ranges::sort(edits, {}, [](const LineEdit& edit) {
    return std::tuple(edit.after.begin, edit.after.end, edit.before.begin);
  });
  std::string out;
  const auto append = [&](std::string_view lines) {
    if (!lines.empty() && !out.empty() && !out.ends_with('\n')) out += '\n';
    out += lines;
  };
  std::size_t at = 0;
  for (const LineEdit& edit : edits) {
    append(file.after.text({at, edit.after.begin}));
    append(file.before.text(edit.before));
    if (edit.returns) append(early_return(file.path, file.after, edit.after.begin));
    at = edit.after.end;
  }
  append(file.after.text({at, file.after.size()}));
  return out;
}

}  // namespace

std::vector<LineEdit> edits_of_patch(const ChangedProgram& file) {
  static const RE2 kHead(R"(^@@ -(\d+)\S* \+(\d+))");
  std::vector<LineEdit> edits;
  std::size_t before = 0, after = 0;
  bool open = false;
  for (const std::string_view line : lines_of(file.patch)) {
    if (line.starts_with('\\')) continue;
    const bool changed = line.starts_with('+') || line.starts_with('-');
    if (changed && !open) edits.push_back({{before, before}, {after, after}});
    open = changed;
    if (line.starts_with('@') && RE2::PartialMatch(re2_text(line), kHead, &before, &after)) {
      before -= before > 0 ? 1 : 0;
      after -= after > 0 ? 1 : 0;
      continue;
    }
    if (!line.starts_with('+')) ++before;
    if (!line.starts_with('-')) ++after;
    if (!changed) continue;
    edits.back().before.end = before;
    edits.back().after.end = after;
  }
  std::erase_if(edits, [&](const LineEdit& edit) {
    return edit.before.end > file.before.size() || edit.after.end > file.after.size();
  });
  return edits;
}

bool may_have_hunks(std::string_view path) {
  static const RE2 kNoProgram(
      R"((?i)^(?:docs?|examples?|samples?|bench|benches|benchmarks?|dist|vendor|third_party)/|(?:^|/)\.)"
      R"(|^setup\.py$|(?:^|/)dockerfile\.\w+$)"
      R"(|\.(?:min\.js|d\.[cm]?ts|pyi|pb\.\w+|json\w?|ya?ml|toml|ini|cfg|conf|env|properties|xml|[ct]sv|lock)"
      R"(|log|out|in|dat|map)"
      R"(|svg|html?|s?css|less|mdx|adoc|rdoc|org|tex|pot?|patch|diff|example|typed|\d+)$)");
  return !languages::is_prose(path) && !RE2::PartialMatch(re2_text(path), kNoProgram);
}

HunkSet::HunkSet(std::vector<ChangedProgram> files) : files_(std::move(files)), imports_(files_.size()) {
  std::map<std::string, int> gained;  // how many more blocks have this meaning than before
  for (const ChangedProgram& file : files_) {
    for (const auto& block : file.before.blocks()) --gained[file.before.meaning(block.lines)];
    for (const auto& block : file.after.blocks()) ++gained[file.after.meaning(block.lines)];
  }
  for (std::size_t file = 0; file < files_.size(); ++file) {
    if (files_[file].after.size() > 0) add_hunks(file, gained);
  }
  drop_moves_between_files();
}

void HunkSet::add_hunks(std::size_t index, const std::map<std::string, int>& gained) {
  const ChangedProgram& file = files_[index];
  const auto has_import = [](const ProgramText& text, LineRange range) {
    return !range.empty() && text.kind(range.begin) == ProgramText::Kind::kImport;
  };
  std::map<const ProgramText::Block*, bool> kept;
  const auto is_kept = [&](const ProgramText& text, LineRange range) {
    const ProgramText::Block* block = text.block_around(range);
    if (range.empty() || block == nullptr) return range.empty();
    if (!kept.contains(block)) kept[block] = gained.at(text.meaning(block->lines)) == 0;
    return kept[block];
  };
  const ProgramText::Block* last_block = nullptr;
  for (const LineEdit& whole : edits_of_patch(file)) {
    for (const LineEdit& edit : split_edit(file, whole)) {
      const LineRange before = file.before.trimmed(edit.before), after = file.after.trimmed(edit.after);
      if (file.before.meaning(before) == file.after.meaning(after)) {
        if (has_import(file.before, edit.before) || has_import(file.after, edit.after))
          imports_[index].push_back(edit);
        continue;
      }
      if (is_kept(file.before, before) && is_kept(file.after, after)) continue;
      const ProgramText::Block* block = file.after.block_around(after);
      if (hunks_.empty() || hunks_.back().file != index || block != last_block ||
          edit.after.begin > hunks_.back().edits.back().after.end + kMaxLinesInsideHunk)
        hunks_.push_back(
            {index, {}, block == nullptr ? "" : block->name.substr(0, block->name.find('(', 1))});
      hunks_.back().edits.push_back(edit);
      last_block = block;
    }
  }
}

// Of code outside of functions, such as constants. Inside one file, the order of statements may matter.
void HunkSet::drop_moves_between_files() {
  std::vector<std::pair<std::string, std::string>> meanings;
  meanings.reserve(files_.size());
  for (const ChangedProgram& file : files_)
    meanings.emplace_back(file.before.meaning({0, file.before.size()}),
                          file.after.meaning({0, file.after.size()}));
  std::erase_if(hunks_, [&](const CodeHunk& hunk) {
    if (meanings[hunk.file].first == meanings[hunk.file].second) return true;
    if (!hunk.function.empty() || hunk.edits.size() > 1) return false;
    const std::string removed = files_[hunk.file].before.meaning(hunk.edits[0].before);
    const std::string added = files_[hunk.file].after.meaning(hunk.edits[0].after);
    return std::ranges::any_of(meanings, [&](const auto& other) {
      if (added.empty()) return contains(other.second, removed) && !contains(other.first, removed);
      return removed.empty() && contains(other.first, added) && !contains(other.second, added);
    });
  });
}

void HunkSet::stub_new_functions() {
  for (CodeHunk& hunk : hunks_) {
    const ChangedProgram& file = files_[hunk.file];
    if (hunk.edits.size() > 1 || !file.before.trimmed(hunk.edits[0].before).empty()) continue;
    const LineRange lines = file.after.trimmed(hunk.edits[0].after);
    const ProgramText::Block* whole = file.after.block_around(lines);
    if (whole == nullptr || file.after.trimmed(whole->lines).begin != lines.begin ||
        whole->lines.end != lines.end)
      continue;
    for (const auto& block : std::span(whole, std::to_address(file.after.blocks().end()))) {
      if (block.lines.begin >= lines.end) break;
      if (block.body > 0) hunk.stubs.push_back({{}, {block.body, block.body}, true});
    }
  }
}

std::pair<std::size_t, std::size_t> HunkSet::lines(std::size_t hunk) const {
  const CodeHunk& one = hunks_[hunk];
  const ProgramText& text = files_[one.file].after;
  const LineRange range = text.trimmed({one.edits.front().after.begin, one.edits.back().after.end});
  const std::size_t first = std::min(range.begin + 1, text.size());
  return {first, std::max(first, range.end)};
}

std::string HunkSet::name(std::size_t hunk) const {
  const CodeHunk& one = hunks_[hunk];
  const auto [first, last] = lines(hunk);
  return files_[one.file].path + ":" + std::to_string(first) +
         (last > first ? "-" + std::to_string(last) : "") +
         (one.function.empty() ? "" : " (" + one.function + ")");
}

std::vector<bool> HunkSet::linked() const {
  static const RE2 kName(R"(\b([A-Za-z_]\w*))");
  std::vector<WordSet> earlier;
  earlier.reserve(files_.size());
  for (const ChangedProgram& file : files_)
    earlier.push_back(all_matches(file.before.text({0, file.before.size()}), kName));
  std::map<std::string, std::set<std::size_t>> users;
  WordSet introduced;
  for (std::size_t i = 0; i < hunks_.size(); ++i) {
    const CodeHunk& hunk = hunks_[i];
    for (const LineEdit& edit : hunk.edits) {
      for (const std::string& name : all_matches(files_[hunk.file].after.text(edit.after), kName)) {
        users[name].insert(i);
        if (!earlier[hunk.file].contains(name) || hunk.function == name) introduced.insert(name);
      }
    }
  }
  std::vector<bool> linked(hunks_.size());
  for (const auto& [name, hunks] : users) {
    if (hunks.size() < 2 || !introduced.contains(name)) continue;
    for (const std::size_t hunk : hunks) linked[hunk] = true;
  }
  return linked;
}

std::string HunkSet::diff(std::size_t hunk) const {
  const ChangedProgram& file = files_[hunks_[hunk].file];
  std::string out = "--- " + name(hunk) + "\n";
  for (const LineEdit& edit : hunks_[hunk].edits) {
    for (const std::string_view line : lines_of(file.before.text(edit.before)))
      out.append("-").append(line).push_back('\n');
    for (const std::string_view line : lines_of(file.after.text(edit.after)))
      out.append("+").append(line).push_back('\n');
  }
  return out;
}

std::map<std::string, std::string> HunkSet::undone(const std::vector<std::size_t>& which) const {
  std::map<std::size_t, std::vector<LineEdit>> by_file;
  for (const std::size_t index : which) {
    const CodeHunk& hunk = hunks_[index];
    std::ranges::copy(hunk.stubs.empty() ? hunk.edits : hunk.stubs, std::back_inserter(by_file[hunk.file]));
  }
  std::map<std::string, std::string> texts;
  for (auto& [index, edits] : by_file) {
    const ChangedProgram& file = files_[index];
    WordSet restored, removed, remaining;
    for (const LineEdit& edit : edits) restored.merge(words_in(file.before.text(edit.before)));
    // Elsewhere an unused import stays, since another file may get a name through this one.
    if (!imports_[index].empty() && languages::syntax_of(file.path)->refuses_unused_imports) {
      std::vector<LineEdit> without_imports = edits;
      for (const LineEdit& edit : imports_[index]) without_imports.push_back({{}, edit.after});
      const ProgramText rest(file.path, with_edits_undone(file, without_imports));
      remaining = rest.names({0, rest.size()});
      for (const LineEdit& edit : edits) removed.merge(file.after.names(edit.after));
    }
    for (const LineEdit& edit : imports_[index]) {
      const WordSet before = file.before.names(edit.before), after = file.after.names(edit.after);
      if (imports_for(after, before, removed) && !imports_for(after, before, remaining)) {
        edits.push_back(edit);
      } else if (imports_for(before, after, restored)) {
        edits.push_back({edit.before, {edit.after.begin, edit.after.begin}});
      }
    }
    texts[file.path] = with_edits_undone(file, std::move(edits));
  }
  return texts;
}

}  // namespace ez::agents::checks
