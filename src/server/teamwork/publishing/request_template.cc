#include "teamwork/publishing/request_template.h"

#include <re2/re2.h>

#include "base/ascii.h"
#include "base/split.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxTemplateBytes = 8'000;
constexpr std::string_view kTemplatePaths[] = {".gitlab/merge_request_templates/default.md",
                                               ".forgejo/pull_request_template.md",
                                               ".gitea/pull_request_template.md",
                                               ".github/pull_request_template.md",
                                               "pull_request_template.md",
                                               "docs/pull_request_template.md"};

Result<std::string> read_request_template(const agents::Git& git, const std::string& base) {
  EZ_ASSIGN(const std::string entries,
            git.text({"ls-tree", "-z", "--full-tree", base, "--", ".", ".gitlab/merge_request_templates/",
                      ".forgejo/", ".gitea/", ".github/", "docs/"}));
  for (const std::string_view wanted : kTemplatePaths) {
    for (const std::string& entry : split_ended(entries, '\0')) {
      const std::string path = entry.substr(entry.find('\t') + 1);
      const bool is_file = entry.starts_with("100");
      if (is_file && lower(path) == wanted) return git.text({"cat-file", "blob", base + ":" + path});
    }
  }
  return std::string();
}

}  // namespace

std::string in_request_template(const agents::Git& git, const std::string& base, const std::string& framed) {
  static const RE2 front_matter(R"(^\x{FEFF}?(?:---\n\w+:(?s:.*?)\n---(?:\n|$))?\s*)");
  static const RE2 opening(R"(^((?:<!--(?:[^-]|-[^-]|--+[^->])*--+>\s*)*)"
                           R"(#+ .*\b(?i:summary|description|what|changes|overview)\b.*))");
  const Result<std::string> file = read_request_template(git, base);
  if (!file.ok() || file->size() > kMaxTemplateBytes || file->find(kMarkStart) != file->npos) return framed;
  std::string text = text_start(*file, SIZE_MAX);
  RE2::Replace(&text, front_matter, "");
  if (text.empty()) return framed;
  std::string heading;
  if (!RE2::PartialMatch(text, opening, &heading)) return framed + "\n\n" + text;
  return heading + "\n\n" + framed + "\n" + text.substr(heading.size());
}

}  // namespace ez::teamwork
