#include "project/starter.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/split.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"

namespace ez::project {
namespace {

using Names = std::vector<std::string>;

Error wrong_starter(const std::string& why) {
  return Error(Code::InvalidArgument, why, "docs/formats/starters.md describes a starter.");
}

bool has_part(const Starter& starter, const std::string& name) {
  return std::ranges::count(starter.optional, name, &Starter::Part::name) != 0;
}

Result<std::string> without_blocks(const Starter& starter, const std::string& path, const Names& left_out) {
  std::string_view text = starter.files.at(path).text;
  if (!languages::contains(text, kStarterMark)) return std::string(text);
  std::string out;
  Names open;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    if (std::string name = languages::captured(line, R"(starter:begin (\w[\w-]*\w))"); !name.empty()) {
      if (!has_part(starter, name)) return wrong_starter(path + " marks the unknown part " + name);
      open.push_back(std::move(name));
    } else if (name = languages::captured(line, R"(starter:end (\w[\w-]*\w))"); !name.empty()) {
      if (open.empty() || open.back() != name)
        return wrong_starter(path + " ends a part that is not open: " + name);
      open.pop_back();
    } else if (std::ranges::find_first_of(open, left_out) == open.end()) {
      out += line;
    }
  }
  if (!open.empty()) return wrong_starter(path + " does not end its part " + open.back());
  return out;
}

}  // namespace

Result<StarterFiles> Starter::without(const Names& left_out) const {
  Names names, gone{std::string(kStarterFile)};
  for (const Part& part : optional) {
    names.push_back(part.name);
    if (std::ranges::count(left_out, part.name) != 0) {
      gone.insert(gone.end(), part.paths.begin(), part.paths.end());
    } else if (const auto needed = std::ranges::find_first_of(part.needs, left_out);
               needed != part.needs.end()) {
      return Error(Code::PlanInvalid, part.name + " needs " + *needed + "; leave out both or neither");
    }
  }
  for (const std::string& one : left_out) {
    if (!has_part(*this, one))
      return Error(Code::PlanInvalid, name + " has no optional part " + one +
                                          (names.empty() ? "" : ", only " + name_list(names)));
  }
  StarterFiles kept;
  for (const auto& [path, file] : files) {
    const auto covers = [&whole = path](const std::string& one) {
      return whole == one || whole.starts_with(one.ends_with('/') ? one : one + "/");
    };
    if (std::ranges::any_of(gone, covers)) continue;
    EZ_ASSIGN(std::string text, without_blocks(*this, path, left_out));
    kept[path] = {file.mode, std::move(text)};
  }
  return kept;
}

Result<Starter> read_starter(std::string name, StarterFiles files) {
  const std::string path(kStarterFile);
  const Value settings = files.contains(path) ? languages::parse_foreign_yaml(files[path].text) : Value();
  const auto text = [&](const char* key) { return std::string(strip(settings.string_or(key, ""))); };
  Starter starter{std::move(name),
                  text("stack"),
                  text("generate"),
                  text("format"),
                  text("test_file"),
                  text("access_test"),
                  {},
                  std::move(files)};
  if (starter.stack.empty()) return wrong_starter(path + " is no YAML map with `stack`");
  if (!starter.test_file.empty() && !languages::contains(starter.test_file, "{file}"))
    return wrong_starter(path + ": `test_file` lacks {file}");
  if (const Value& parts = member_at(settings, "optional"); parts.is_map()) {
    for (const auto& [key, part] : parts.as_map())
      starter.optional.push_back(
          {key, std::string(part.string_or("about", "")), texts_at(part, "paths"), texts_at(part, "needs")});
  }
  EZ_TRY(starter.without({}));
  return starter;
}

Result<std::vector<Starter>> read_starters(std::span<const EmbeddedFile> files) {
  std::map<std::string, StarterFiles> by_name;
  for (const EmbeddedFile& file : files) {
    const std::string_view inside = file.path.substr(file.path.find('/') + 1);
    if (const std::size_t slash = inside.find('/'); slash != std::string_view::npos)
      by_name[std::string(inside.substr(0, slash))][std::string(inside.substr(slash + 1))] = {
          file.executable ? "100755" : "100644", std::string(file.bytes)};
  }
  std::vector<Starter> starters;
  for (auto& [name, own] : by_name) {
    EZ_ASSIGN(starters.emplace_back(), read_starter(name, std::move(own)));
  }
  return starters;
}

}  // namespace ez::project
