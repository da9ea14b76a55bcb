#include "languages/dependencies.h"
#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/ecosystem.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxTableName = 300;

RE2 by_lines(std::string_view pattern) { return {"(?m)" + std::string(pattern)}; }

std::string pattern_of_paths(std::string_view files) { return "(?:.*/)?(?:" + std::string(files) + ")"; }

std::string version_in_table(const Value& value) {
  if (value.is_string()) return value.as_string();
  std::string text;
  for (const char* key : {"package", "version", "git", "url", "path", "tag", "rev"}) {
    if (const std::string_view part = value.string_or(key, ""); !part.empty()) text.append(part) += ' ';
  }
  return text;
}

class DependencyReader {
 public:
  DependencyReader(const DependencyList& list, Dependencies& out)
      : tables_(by_lines(list.tables)),
        entry_(by_lines(list.entry)),
        sections_(by_lines(list.sections.empty() ? "(?s)(.+)" : list.sections)),
        out_(out) {}

  void read_text(std::string_view text) {
    re2::StringPiece rest = re2_text(text);
    for (re2::StringPiece section; RE2::FindAndConsume(&rest, sections_, &section);) {
      for (std::string name, version; RE2::FindAndConsume(&section, entry_, &name, &version);)
        add(name, version);
    }
  }

  void read_table(const std::string& keys, const Value& value) {
    const bool lists = RE2::FullMatch(keys, tables_);
    if (lists && value.is_list()) {
      for (const Value& one : value.as_list()) {
        if (one.is_string()) read_text(one.as_string());
      }
    }
    if (!value.is_map() || keys.size() > kMaxTableName) return;
    const std::string prefix = keys.empty() ? "" : keys + ".";
    for (const auto& [key, member] : value.as_map()) {
      if (lists) {
        add(key, version_in_table(member));
      } else {
        read_table(prefix + key, member);
      }
    }
  }

 private:
  static std::string without_credentials(std::string text) {
    static const RE2 kCredentials(R"((://)[^/\s]*@|\?\S+)");
    RE2::GlobalReplace(&text, kCredentials, "\\1");
    return std::string(strip(text));
  }

  void add(const std::string& name, const std::string& version) {
    out_[without_credentials(name)].insert(without_credentials(version));
  }

  const RE2 tables_;
  const RE2 entry_;
  const RE2 sections_;
  Dependencies& out_;
};

}  // namespace

bool lists_dependencies(std::string_view path) {
  static const RE2 kAnyList([] {
    std::string files;
    for (const DependencyList& list : list_of_all(&Ecosystem::dependency_lists))
      files.append(files.empty() ? "" : "|").append(list.files);
    return pattern_of_paths(files);
  }());
  return RE2::FullMatch(re2_text(path), kAnyList);
}

Dependencies dependencies_in(std::string_view path, std::string_view text) {
  Dependencies out;
  for (const DependencyList& list : list_of_all(&Ecosystem::dependency_lists)) {
    if (!RE2::FullMatch(re2_text(path), pattern_of_paths(list.files))) continue;
    DependencyReader reader(list, out);
    if (list.tables.empty()) {
      reader.read_text(text);
    } else {
      reader.read_table("", parse_manifest(path, text));
    }
  }
  return out;
}

}  // namespace ez::languages
