#include "planning/specs/spec_text.h"

#include <algorithm>

#include "base/ascii.h"

namespace ez::planning {
namespace {

constexpr std::size_t kMaxSpecNotes = 200;

}  // namespace

std::string spec_file_name(std::string_view path) { return lower(path.substr(spec_folder(path).size())); }

std::string_view spec_folder(std::string_view path) { return path.substr(0, path.rfind('/') + 1); }

void SpecNotes::add(std::string_view path, std::int64_t line, std::string what) {
  if (notes_.size() == kMaxSpecNotes) {
    ++more_;
  } else {
    notes_.emplace_back(path, line, std::move(what));
  }
}

std::vector<std::string> SpecNotes::lines() const {
  auto sorted = notes_;
  std::ranges::sort(sorted);
  sorted.erase(std::unique(sorted.begin(), sorted.end()), sorted.end());
  std::vector<std::string> lines;
  lines.reserve(sorted.size() + 1);
  for (const auto& [path, line, what] : sorted)
    lines.emplace_back(path).append(":").append(std::to_string(line)).append(": ").append(what);
  if (more_ > 0) lines.push_back("and " + std::to_string(more_) + " more notes");
  return lines;
}

void append_spec_line(std::string& text, const SpecLine& line, std::size_t indent) {
  const std::string_view body = orchestration::goals::without_blanks(line.text);
  if (line.kind == SpecLine::Kind::kHidden || (line.kind == SpecLine::Kind::kText && body == "---")) return;
  if (!body.empty()) {
    text.append(line.indent - std::min(indent, line.indent), ' ').append(body) += '\n';
  } else if (!text.empty() && !text.ends_with("\n\n")) {
    text += '\n';
  }
}

}  // namespace ez::planning
