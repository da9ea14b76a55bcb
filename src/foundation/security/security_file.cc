#include "security/security_file.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "base/check.h"
#include "base/input_file.h"
#include "config/source_tree.h"
#include "config/text.h"

namespace ez::security {
namespace {

using config::NodeId;
using config::SourceTree;

constexpr std::size_t kMaxSecurityFileBytes = 1024 * 1024;
constexpr std::string_view kSectionNames[] = {"policy", "audit",      "signin",     "secrets",
                                              "vault",  "master_key", "encryption", "tls",
                                              "limits", "outbound",   "git",        "previews"};

Error mistake_at(const std::string& path, config::Position at, const std::string& what) {
  const std::string place =
      at.line == 0 ? "" : ":" + std::to_string(at.line) + ":" + std::to_string(at.column);
  return Error(Code::SecurityConfigInvalid, path + place + ": " + what);
}

// Nothing but comments and empty lines.
bool says_nothing(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  std::size_t at = 0;
  while ((at = text.find_first_not_of(" \t\r\n", at)) != std::string_view::npos) {
    if (text[at] != '#') return false;
    at = text.find_first_of("\r\n", at);
  }
  return true;
}

}  // namespace

struct Section::Source {
  std::string path;
  std::unique_ptr<const SourceTree> tree;

  Status only(NodeId map, const std::string& prefix, std::span<const std::string_view> known) const {
    for (std::size_t i = 0; i < tree->size(map); i += 2) {
      const NodeId key = tree->child(map, i);
      if (std::find(known.begin(), known.end(), tree->text(key)) != known.end()) continue;
      std::string what = prefix + std::string(tree->text(key).substr(0, 64)) + ": is no field here";
      if (const auto near = config::nearest(tree->text(key), known); !near.empty())
        what += "; did you mean " + std::string(near) + "?";
      return mistake_at(path, tree->position(key), what);
    }
    return {};
  }
};

struct Section::Reading {
  struct Opened {
    std::string where;
    std::set<std::string, std::less<>> asked;
  };
  std::shared_ptr<const Source> source;  // null: there is no file
  std::map<NodeId, Opened> maps;
  std::optional<Error> mistake;

  [[nodiscard]] const SourceTree& tree() const { return *source->tree; }
};

Section::Section(std::shared_ptr<Reading> reading, std::optional<NodeId> node, std::string where)
    : reading_(std::move(reading)), node_(node), where_(std::move(where)) {
  if (!node_) return;
  const SourceTree::Kind kind = reading_->tree().kind(*node_);
  if (kind == SourceTree::Kind::kMap) {
    reading_->maps[*node_].where = where_;
    return;
  }
  if (kind != SourceTree::Kind::kNull) fail("", "must be a map");
  node_.reset();
}

bool Section::present() const { return node_.has_value(); }
bool Section::has(std::string_view key) { return field(key).has_value(); }
int Section::line() const { return node_ ? reading_->tree().position(*node_).line : 0; }

std::string Section::where(std::string_view key) const {
  return where_ + (key.empty() || where_.empty() ? "" : ".") + std::string(key);
}

std::optional<NodeId> Section::field(std::string_view key) {
  if (!node_) return std::nullopt;
  reading_->maps[*node_].asked.emplace(key);
  const auto found = reading_->tree().find(*node_, key);
  if (!found || reading_->tree().kind(*found) == SourceTree::Kind::kNull) return std::nullopt;
  return found;
}

void Section::fail(std::string_view key, std::string_view why) {
  if (reading_->mistake) return;
  config::Position at;
  if (node_) {
    const SourceTree& tree = reading_->tree();
    at = tree.position(key.empty() ? *node_ : tree.find(*node_, key).value_or(*node_));
  }
  reading_->mistake = mistake_at(reading_->source ? reading_->source->path : "security.yaml", at,
                                 where(key) + ": " + std::string(why));
}

Value Section::value(std::string_view key) {
  const auto node = field(key);
  return node ? reading_->tree().to_value(*node) : Value();
}

std::optional<std::string> Section::text(std::string_view key) {
  const auto node = field(key);
  if (!node) return std::nullopt;
  const SourceTree& tree = reading_->tree();
  if (tree.is_scalar(*node) && !tree.text(*node).empty()) return std::string(tree.text(*node));
  fail(key, "must be a text");
  return std::nullopt;
}

std::string Section::need_text(std::string_view key) {
  if (!has(key)) fail(key, "is missing");
  return text(key).value_or("");
}

std::optional<std::string> Section::path(std::string_view key) {
  const auto given = text(key);
  if (!given) return std::nullopt;
  return (std::filesystem::path(reading_->source->path).parent_path() / *given).string();
}

std::optional<bool> Section::flag(std::string_view key) {
  const Value given = value(key);
  if (given.is_bool()) return given.as_bool();
  if (!given.is_null()) fail(key, "must be true or false");
  return std::nullopt;
}

std::optional<std::int64_t> Section::number(std::string_view key, std::int64_t min, std::int64_t max) {
  const Value given = value(key);
  if (given.is_int() && given.as_int() >= min && given.as_int() <= max) return given.as_int();
  if (!given.is_null())
    fail(key, "must be a whole number from " + std::to_string(min) + " to " + std::to_string(max));
  return std::nullopt;
}

std::optional<std::int64_t> Section::duration_ms(std::string_view key) {
  const Value given = value(key);
  if (given.is_null()) return std::nullopt;
  const std::int64_t ms = given.is_string() ? config::parse_duration_ms(given.as_string()).value_or(0) : 0;
  if (ms > 0) return ms;
  fail(key, "must be a duration, for example 30s, 10m, 12h or 90d");
  return std::nullopt;
}

std::vector<std::string> Section::texts(std::string_view key) {
  const auto node = field(key);
  if (!node) return {};
  const SourceTree& tree = reading_->tree();
  const bool is_list = tree.kind(*node) == SourceTree::Kind::kList;
  std::vector<std::string> out;
  for (std::size_t i = 0; i < (is_list ? tree.size(*node) : 1); ++i) {
    const NodeId item = is_list ? tree.child(*node, i) : *node;
    if (!tree.is_scalar(item) || tree.text(item).empty()) {
      fail(key, "must be a list of texts");
      return {};
    }
    out.emplace_back(tree.text(item));
  }
  return out;
}

Section Section::map(std::string_view key) { return Section(reading_, field(key), where(key)); }

std::vector<Section> Section::list(std::string_view key) {
  const auto node = field(key);
  if (!node) return {};
  const SourceTree& tree = reading_->tree();
  if (tree.kind(*node) != SourceTree::Kind::kList) {
    fail(key, "must be a list");
    return {};
  }
  std::vector<Section> out;
  for (std::size_t i = 0; i < tree.size(*node); ++i)
    out.push_back(Section(reading_, tree.child(*node, i), where(key) + "[" + std::to_string(i) + "]"));
  return out;
}

std::vector<std::pair<std::string, Section>> Section::named(std::string_view key) {
  Section outer = map(key);
  std::vector<std::pair<std::string, Section>> out;
  for (const std::string& name : outer.keys()) out.emplace_back(name, outer.map(name));
  return out;
}

std::vector<std::string> Section::keys() const {
  std::vector<std::string> out;
  if (!node_) return out;
  const SourceTree& tree = reading_->tree();
  for (std::size_t i = 0; i < tree.size(*node_); i += 2) out.emplace_back(tree.text(tree.child(*node_, i)));
  return out;
}

Status Section::done() {
  if (reading_->mistake) return *reading_->mistake;
  for (const auto& [node, opened] : reading_->maps) {
    const std::vector<std::string_view> known(opened.asked.begin(), opened.asked.end());
    EZ_TRY(reading_->source->only(node, opened.where.empty() ? "" : opened.where + ".", known));
  }
  return {};
}

Result<SecurityFile> SecurityFile::load(const std::string& path) {
  // A link that leads nowhere is a mistake: to start without the rules would open what they close.
  std::error_code failed;
  if (std::filesystem::symlink_status(path, failed).type() == std::filesystem::file_type::not_found)
    return SecurityFile();
  const auto text = read_input_file(path, kMaxSecurityFileBytes);
  if (!text.ok()) return Error(Code::SecurityConfigInvalid, text.error().message(), text.error().hint());
  return parse(*text, path);
}

Result<SecurityFile> SecurityFile::parse(std::string_view text, std::string path) {
  EZ_ASSIGN(const Section whole, Section::of_file(text, std::move(path)));
  SecurityFile file;
  file.source_ = whole.reading_->source;
  if (whole.node_) EZ_TRY(file.source_->only(*whole.node_, "", kSectionNames));
  return file;
}

Result<Section> Section::of_file(std::string_view text, std::string path) {
  if (text.size() > kMaxSecurityFileBytes) return mistake_at(path, {}, "is larger than 1 MiB");
  auto reading = std::make_shared<Reading>();
  if (says_nothing(text)) return Section(reading, std::nullopt, "");
  auto source = std::make_shared<Section::Source>();
  source->path = std::move(path);
  config::SourceError error;
  source->tree = SourceTree::parse(text, error, {kMaxSecurityFileBytes, 16, 200'000});
  if (!source->tree) return mistake_at(source->path, error.at, error.message);
  const NodeId root = source->tree->root();
  if (source->tree->kind(root) != SourceTree::Kind::kMap)
    return mistake_at(source->path, source->tree->position(root), "must be a map of sections");
  reading->source = std::move(source);
  return Section(reading, root, "");
}

Section SecurityFile::section(std::string_view name) const {
  EZ_CHECK(std::count(std::begin(kSectionNames), std::end(kSectionNames), name) == 1,
           "a section of security.yaml that is not listed");
  auto reading = std::make_shared<Section::Reading>();
  reading->source = source_;
  std::optional<NodeId> node;
  if (source_) node = source_->tree->find(source_->tree->root(), name);
  return Section(std::move(reading), node, std::string(name));
}

}  // namespace ez::security
