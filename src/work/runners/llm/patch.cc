#include "runners/llm/patch.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "base/ascii.h"
#include "runners/llm/text_file.h"

namespace ez::agents {
namespace {

// A text as lines with their ends; "a\nb" has the lines "a\n" and "b".
std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    const std::size_t size = end == std::string_view::npos ? text.size() : end + 1;
    lines.push_back(text.substr(0, size));
    text.remove_prefix(size);
  }
  return lines;
}

std::string_view without_end(std::string_view line) {
  if (line.ends_with('\n')) line.remove_suffix(1);
  return line;
}

struct Range {
  std::size_t start = 0;
  std::size_t count = 1;
};

// "12" or "12,3" at the front of text, which loses it.
bool take_range(std::string_view& text, Range& range) {
  const auto number = [&](std::size_t& out) {
    const auto got = std::from_chars(text.data(), text.data() + text.size(), out);
    if (got.ec != std::errc() || out > 100'000'000) return false;
    text.remove_prefix(static_cast<std::size_t>(got.ptr - text.data()));
    return true;
  };
  if (!number(range.start)) return false;
  if (!text.starts_with(',')) return true;
  text.remove_prefix(1);
  return number(range.count);
}

// The path of a "--- " or "+++ " line; empty for /dev/null.
std::string path_of(std::string_view text) {
  text = without_end(text.substr(4));
  text = text.substr(0, text.find('\t'));
  while (text.ends_with(' ') || text.ends_with('\r')) text.remove_suffix(1);
  if (text == "/dev/null") return {};
  if (text.starts_with("a/") || text.starts_with("b/")) text.remove_prefix(2);
  return std::string(text);
}

constexpr std::string_view kAddFile = "*** Add File: ";
constexpr std::string_view kDeleteFile = "*** Delete File: ";
constexpr std::string_view kUpdateFile = "*** Update File: ";

// An empty line stands for an empty line of context: editors strip the blank.
bool is_hunk_line(std::string_view line) { return line.find_first_of(" +-\\\n") == 0; }

class PatchParser {
 public:
  explicit PatchParser(std::string_view patch) : lines_(lines_of(patch)) {}

  Result<std::vector<FilePatch>> parse() {
    std::vector<FilePatch> files;
    while (at_ < lines_.size()) {
      const std::string_view line = lines_[at_];
      if (line.starts_with("--- ")) {
        EZ_ASSIGN(FilePatch file, file_patch());
        files.push_back(std::move(file));
        continue;
      }
      if (line.starts_with(kAddFile) || line.starts_with(kDeleteFile) || line.starts_with(kUpdateFile)) {
        EZ_ASSIGN(FilePatch file, starred_patch());
        files.push_back(std::move(file));
        continue;
      }
      for (const std::string_view bad :
           {"*** Move to", "rename ", "copy ", "GIT binary patch", "Binary files "}) {
        if (line.starts_with(bad))
          return wrong("renames, copies and binary patches are not taken; use write_file or run_command");
      }
      if (line.starts_with("@@")) return wrong("a hunk without \"--- \" and \"+++ \" lines before it");
      if (line.starts_with("+") || line.starts_with("-")) return wrong("a changed line outside of a hunk");
      ++at_;  // "diff --git", "index", mode lines, text around the patch
    }
    if (files.empty())
      return Error(Code::InvalidArgument, "the patch names no file: it needs \"--- \" lines");
    return files;
  }

 private:
  Error wrong(const std::string& what) const {
    return Error(Code::InvalidArgument, "line " + std::to_string(at_ + 1) + " of the patch: " + what);
  }

  Result<FilePatch> file_patch() {
    FilePatch file;
    file.old_path = path_of(lines_[at_++]);
    if (at_ >= lines_.size() || !lines_[at_].starts_with("+++ "))
      return wrong("a \"+++ \" line has to follow \"--- \"");
    file.new_path = path_of(lines_[at_]);
    if (file.old_path.empty() && file.new_path.empty()) return wrong("both sides are /dev/null");
    if (!file.old_path.empty() && !file.new_path.empty() && file.old_path != file.new_path)
      return wrong("renames are not taken");
    ++at_;
    while (at_ < lines_.size() && lines_[at_].starts_with("@@")) {
      EZ_ASSIGN(PatchHunk hunk, this->hunk());
      file.hunks.push_back(std::move(hunk));
    }
    if (file.hunks.empty() && !file.new_path.empty())
      return wrong("the file has no hunk (\"@@ -1,3 +1,4 @@\")");
    return file;
  }

  Result<FilePatch> starred_patch() {
    const std::string_view head = lines_[at_++];
    const std::string path(strip(head.substr(head.find(':') + 1)));
    FilePatch file{head.starts_with(kAddFile) ? "" : path, head.starts_with(kDeleteFile) ? "" : path, {}};
    while (line_at(at_).starts_with("@@") || body_end() > at_) {
      PatchHunk next;
      if (line_at(at_).starts_with("@@")) next.after = strip(lines_[at_++].substr(2));
      if (next.after.starts_with('-')) next.after.clear();  // line numbers
      EZ_TRY(take_uncounted(next));
      file.hunks.push_back(std::move(next));
    }
    if (file.hunks.empty() && head.starts_with(kUpdateFile))
      return wrong("a hunk has to follow; renames are not taken");
    return file;
  }

  std::string_view line_at(std::size_t at) const { return at < lines_.size() ? lines_[at] : ""; }

  bool begins_file(std::size_t at) const {
    return line_at(at).starts_with("--- ") && line_at(at + 1).starts_with("+++ ");
  }

  std::size_t after_empty_lines(std::size_t at) const {
    while (line_at(at) == "\n") ++at;
    return at;
  }

  // Where the lines of a hunk end by their looks.
  std::size_t body_end() const {
    std::size_t end = at_;
    while (is_hunk_line(line_at(end)) && !begins_file(end)) ++end;
    while (end > at_ && lines_[end - 1] == "\n") --end;
    return end;
  }

  // Where they end by the header's counts; none if those are wrong.
  std::optional<std::size_t> counted_end(std::size_t old_count, std::size_t new_count) const {
    std::size_t end = at_;
    for (; old_count + new_count > 0 || line_at(end).starts_with('\\'); ++end) {
      if (!is_hunk_line(line_at(end))) return std::nullopt;
      // A count that is one too high must not swallow the next file's header.
      if (begins_file(end) && line_at(end + 2).starts_with("@@")) return std::nullopt;
      const char kind = lines_[end][0];
      if (kind == '\\') continue;
      if ((kind != '+' && old_count-- == 0) || (kind != '-' && new_count-- == 0)) return std::nullopt;
    }
    std::size_t next = end;
    while (next < lines_.size() && strip(lines_[next]).empty()) ++next;
    if (is_hunk_line(line_at(next)) && !begins_file(next)) return std::nullopt;
    return end;
  }

  Status take_lines(PatchHunk& out, std::size_t end) {
    for (; at_ < end; ++at_) {
      const std::string_view line = lines_[at_] == "\n" ? " " : without_end(lines_[at_]);
      if (line[0] != '\\') {
        out.lines.push_back({line[0], std::string(line.substr(1)), true});
      } else if (out.lines.empty()) {
        return wrong("\"\\ No newline\" without a line before it");
      } else {
        out.lines.back().newline = false;
      }
    }
    at_ = after_empty_lines(at_);
    return {};
  }

  // Without counts, only what follows shows that no line has lost its sign.
  Status take_uncounted(PatchHunk& out) {
    EZ_TRY(take_lines(out, body_end()));
    if (out.lines.empty()) return wrong("the hunk has no lines");
    if (at_ == lines_.size()) return {};
    for (const std::string_view next : {"@@", "--- ", "diff -", "*** "}) {
      if (lines_[at_].starts_with(next)) return {};
    }
    return wrong("each line of a hunk begins with a blank, \"-\" or \"+\"");
  }

  Result<PatchHunk> hunk() {
    std::string_view head = lines_[at_];
    const bool is_bare = strip(head, "@. \r\n").empty();
    head.remove_prefix(std::min<std::size_t>(4, head.size()));
    Range old_range;
    Range new_range;
    bool good = lines_[at_].starts_with("@@ -") && take_range(head, old_range) && head.starts_with(" +");
    if (good) head.remove_prefix(2);
    good = good && take_range(head, new_range) && head.starts_with(" @@");
    if (!good && !is_bare) return wrong("a hunk begins with a line of the form \"@@ -12,3 +12,4 @@\"");
    ++at_;
    PatchHunk out;
    const auto end = good ? counted_end(old_range.count, new_range.count) : std::nullopt;
    if (end) out.old_start = old_range.start;
    EZ_TRY(end ? take_lines(out, *end) : take_uncounted(out));
    return out;
  }

  const std::vector<std::string_view> lines_;
  std::size_t at_ = 0;
};

// The index of the hunk's first line in `old`, of which earlier hunks have passed `taken` lines.
Result<std::size_t> place_of_hunk(const PatchHunk& hunk, const std::vector<std::string_view>& old,
                                  std::size_t taken) {
  std::vector<PatchHunk::Line> wanted = hunk.lines;
  std::erase_if(wanted, [](const PatchHunk::Line& line) { return line.kind == '+'; });
  const auto same = [](const PatchHunk::Line& line, std::string_view there) {
    return line.text == (line.newline ? without_end(there) : there);
  };
  const auto fits = [&](std::size_t at) {
    return at + wanted.size() <= old.size() &&
           std::equal(wanted.begin(), wanted.end(), old.begin() + static_cast<std::ptrdiff_t>(at), same);
  };
  std::size_t from = 0;
  if (hunk.old_start) {
    // "@@ -0,0 +1,3 @@" and a pure insertion "@@ -5,0 +6,2 @@" stand after the line that they name.
    const std::size_t named = *hunk.old_start - (wanted.empty() || *hunk.old_start == 0 ? 0 : 1);
    if (named >= taken && fits(named)) return named;
    from = taken;
  }
  if (wanted.empty() && !old.empty()) return Error(Code::InvalidArgument, "it needs lines of context");
  while (from < old.size() && !strip(old[from]).starts_with(hunk.after)) ++from;
  std::vector<std::size_t> places;
  for (; from <= old.size() && places.size() < 2; ++from) {
    if (fits(from)) places.push_back(from);
  }
  if (places.empty())
    return Error(Code::InvalidArgument,
                 "its old lines are not in the file; read the file and write the hunk anew");
  if (places.size() > 1) {
    return Error(Code::InvalidArgument, "its old lines are at several places, such as lines " +
                                            std::to_string(places[0] + 1) + " and " +
                                            std::to_string(places[1] + 1) + "; give more context");
  }
  if (places[0] < taken) return Error(Code::InvalidArgument, "it begins above the end of the hunk before it");
  return places[0];
}

}  // namespace

Result<std::vector<FilePatch>> parse_patch(std::string_view patch) { return PatchParser(patch).parse(); }

Result<std::string> apply_hunks(const std::string& bytes, const std::vector<PatchHunk>& hunks) {
  bool literal = false;
  bool tells_of_last_end = false;
  for (const PatchHunk& hunk : hunks) {
    for (const PatchHunk::Line& line : hunk.lines) {
      literal = literal || (line.kind != '+' && TextFile::is_literal(line.text));
      tells_of_last_end = tells_of_last_end || !line.newline;
    }
  }
  const TextFile file(bytes, literal);
  const std::string& text = file.text();
  const std::vector<std::string_view> old = lines_of(text);
  std::vector<TextEdit> edits;  // one for each run of changed lines
  std::size_t taken = 0;
  bool drops_last_end = false;
  for (std::size_t number = 0; number < hunks.size(); ++number) {
    const auto place = place_of_hunk(hunks[number], old, taken);
    if (!place.ok())
      return Error(Code::InvalidArgument,
                   "hunk " + std::to_string(number + 1) + " does not fit: " + place.error().message());
    taken = *place;
    for (const PatchHunk::Line& line : hunks[number].lines) {
      const auto offset =
          taken < old.size() ? static_cast<std::size_t>(old[taken].data() - text.data()) : text.size();
      if (line.kind != ' ' && (edits.empty() || edits.back().offset + edits.back().size != offset))
        edits.push_back({offset, 0, offset > 0 && text[offset - 1] != '\n' ? "\n" : ""});
      if (line.kind == '-') edits.back().size += old[taken].size();
      if (line.kind == '+') {
        edits.back().text += line.text + "\n";
        drops_last_end = !line.newline;
      } else {
        ++taken;
      }
    }
  }
  if (!tells_of_last_end) drops_last_end = !text.empty() && text.back() != '\n';
  if (drops_last_end && !edits.empty() && edits.back().offset + edits.back().size == text.size() &&
      !edits.back().text.empty())
    edits.back().text.pop_back();
  return file.edited(edits);
}

}  // namespace ez::agents
