#include "worker/merge/rules/defined_names.h"

#include <expat.h>
#include <yaml.h>
#include "checks/results/xml_position.h"

#include <memory>
#include <set>
#include <vector>

#include "base/json.h"
#include "config/toml.h"
#include "languages/syntax/structure.h"
#include "worker/merge/rules/source_lines.h"

namespace ez::agents::rules {
namespace {

constexpr std::size_t kMaxDataDepth = 200;

DefinedNames read_yaml_keys(std::string_view text) {
  struct Collection {
    bool is_map = false;
    std::size_t nodes = 0;
    std::set<std::string> keys = {};
  };
  yaml_parser_t parser;
  if (yaml_parser_initialize(&parser) == 0) return {"out of memory"};
  const std::unique_ptr<yaml_parser_t, void (*)(yaml_parser_t*)> owner(&parser, yaml_parser_delete);
  yaml_parser_set_input_string(&parser, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  DefinedNames out;
  for (std::vector<Collection> open(1); open.size() < kMaxDataDepth;) {
    yaml_event_t event;
    if (yaml_parser_parse(&parser, &event) == 0)
      return {"invalid YAML in line " + std::to_string(parser.problem_mark.line + 1)};
    const std::unique_ptr<yaml_event_t, void (*)(yaml_event_t*)> held(&event, yaml_event_delete);
    if (event.type == YAML_STREAM_END_EVENT) return out;
    if (event.type == YAML_MAPPING_END_EVENT || event.type == YAML_SEQUENCE_END_EVENT) {
      open.pop_back();
      continue;
    }
    const bool is_key = open.back().nodes++ % 2 == 0 && open.back().is_map;
    if (event.type == YAML_MAPPING_START_EVENT || event.type == YAML_SEQUENCE_START_EVENT) {
      open.push_back({event.type == YAML_MAPPING_START_EVENT});
    } else if (is_key && event.type == YAML_SCALAR_EVENT) {
      const std::string key(reinterpret_cast<const char*>(event.data.scalar.value), event.data.scalar.length);
      if (!open.back().keys.insert(key).second) ++out.repeated[key];
    }
  }
  return {"too many levels"};
}

struct XmlKeys {
  XML_Parser parser;
  std::vector<std::set<std::string>> open = std::vector<std::set<std::string>>(1);
  DefinedNames out = {};

  void begin(const std::string& tag, const char** attributes) {
    for (; *attributes != nullptr; attributes += 2) {
      std::string_view name = attributes[0];
      name.remove_prefix(name.find(':') + 1);
      if (name != "name" && name != "id" && name != "key" && name != "Include") continue;
      const std::string key = "<" + tag + " " + attributes[0] + "=\"" + attributes[1] + "\">";
      if (!open.back().insert(key).second) ++out.repeated[key];
    }
    open.emplace_back();
    if (open.size() > kMaxDataDepth) XML_StopParser(parser, XML_FALSE);
  }
};

DefinedNames read_xml_keys(std::string_view text) {
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> owner(XML_ParserCreate(nullptr),
                                                                      XML_ParserFree);
  if (!owner) return {"out of memory"};
  XmlKeys keys{owner.get()};
  XML_SetUserData(keys.parser, &keys);
  XML_SetDefaultHandler(keys.parser, [](void*, const char*, int) {});  // entities are not expanded
  XML_SetElementHandler(
      keys.parser,
      [](void* of, const char* tag, const char** attributes) {
        static_cast<XmlKeys*>(of)->begin(tag, attributes);
      },
      [](void* of, const char*) { static_cast<XmlKeys*>(of)->open.pop_back(); });
  if (XML_Parse(keys.parser, text.data(), static_cast<int>(text.size()), 1) != XML_STATUS_OK)
    return {"invalid XML in line " + std::to_string(xml_line(keys.parser))};
  return std::move(keys.out);
}

DefinedNames read_data(const MergedFile& file, std::string_view text) {
  if (text.empty()) return {"it is empty", {}, true};
  if (file.syntax == FileSyntax::kYaml) return read_yaml_keys(text);
  if (file.syntax == FileSyntax::kXml) return read_xml_keys(text);
  const Result<Value> parsed = file.syntax == FileSyntax::kJson ? parse_json(text) : config::parse_toml(text);
  return {parsed.ok() ? "" : parsed.error().message()};
}

}  // namespace

DefinedNames read_defined_names(const MergedFile& file, std::string_view text) {
  using enum FileSyntax;
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  DefinedNames out;
  if (file.syntax == kUnknown || file.syntax == kProse) return out;
  if (file.syntax == kProgram) {
    const languages::Structure structure(file.path, text);
    out = {structure.problem().empty() ? "" : "it " + std::string(structure.problem()),
           structure.redefinitions(), structure.tree().parsed() == nullptr};
    if (!out.is_unread) return out;
  } else if (file.syntax == kJson || file.syntax == kYaml || file.syntax == kXml ||
             file.path.ends_with(".toml")) {
    out = read_data(file, text);
    if (out.error.empty()) return out;
  }
  out.repeated = repeated_keys(file, text);
  return out;
}

}  // namespace ez::agents::rules
