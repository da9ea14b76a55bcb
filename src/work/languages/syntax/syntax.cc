#include "languages/syntax/syntax.h"

#include "base/ascii.h"

namespace ez::languages {
namespace {

bool has_listed_extension(std::string_view list, std::string_view path) {
  const std::size_t dot = path.rfind('.');
  return dot != std::string_view::npos && is_listed(list, path.substr(dot + 1));
}

}  // namespace

const std::vector<const Syntax*>& all_syntaxes() {
  static const std::vector<const Syntax*> kAll = [] {
    std::vector<const Syntax*> all;
#define EZ_LANGUAGE(folder) \
  for (const Syntax& syntax : folder::syntaxes()) all.push_back(&syntax);
#include "languages/list.def"
#undef EZ_LANGUAGE
    return all;
  }();
  return kAll;
}

const Syntax* syntax_of(std::string_view path, std::string_view text) {
  for (const Syntax* syntax : all_syntaxes()) {
    if (has_listed_extension(syntax->extensions, path)) return syntax;
  }
  if (!text.starts_with("#!")) return nullptr;
  std::string_view command = text.substr(0, text.find_first_of("\r\n"));
  command = command.substr(0, command.find(" -"));
  for (const Syntax* syntax : all_syntaxes()) {
    if (is_listed(syntax->interpreters, command.substr(command.find_last_of("/ ") + 1))) return syntax;
  }
  return nullptr;
}

bool is_program(std::string_view path) {
  return syntax_of(path) != nullptr ||
         has_listed_extension("clj cr d dart elm erl hs jl lua ml nim pl pm proto ps1 r R", path);
}

bool is_prose(std::string_view path) {
  return has_listed_extension("md markdown rst txt doctest", path) || is_changelog(path);
}

bool is_changelog(std::string_view path) {
  std::string_view name = path.substr(path.rfind('/') + 1);
  if (has_listed_extension("md markdown rst txt adoc", name)) {
    name = name.substr(0, name.rfind('.'));
  } else if (lower(name) == name) {
    return false;  // bin/news is a program, and debian/changelog has a grammar
  }
  return is_listed("changelog changes history news releases release-notes release_notes releasenotes",
                   lower(name));
}

}  // namespace ez::languages
