#include "prompts/prompts.h"

#include <algorithm>

#include "base/check.h"
#include "base/embedded_file.h"

namespace ez::prompts {

std::span<const EmbeddedFile> prompt_files();

std::string text(std::string_view name, std::initializer_list<Insertion> insertions) {
  const auto files = prompt_files();
  const std::string path = "texts/" + std::string(name) + ".md";
  const auto file = std::ranges::find(files, path, &EmbeddedFile::path);
  EZ_CHECK(file != files.end(), "a prompt has no file");
  std::string_view rest = file->bytes;
  if (rest.ends_with('\n')) rest.remove_suffix(1);
  std::string out;
  while (true) {
    const std::size_t mark = std::min(rest.find("\\\n"), rest.find("{{"));
    out += rest.substr(0, mark);
    if (mark == rest.npos) return out;
    const bool joins_lines = rest[mark] == '\\';
    rest.remove_prefix(mark + 2);
    if (joins_lines) continue;
    const std::size_t end = rest.find("}}");
    const auto* given = std::ranges::find(insertions, rest.substr(0, end), &Insertion::placeholder);
    EZ_CHECK(end != rest.npos && given != insertions.end(), "a placeholder of a prompt has no text");
    out += given->text;
    rest.remove_prefix(end + 2);
  }
}

}  // namespace ez::prompts
