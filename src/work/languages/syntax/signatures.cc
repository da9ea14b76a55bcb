#include "languages/syntax/signatures.h"

#include <algorithm>
#include <map>
#include <set>

#include "languages/file_tree.h"
#include "languages/syntax/query.h"

namespace ez::languages {
namespace {

struct Parameter {
  std::string name;
  std::string type;
  bool is_optional = false;
  bool is_positional = true;
};

struct Signature {
  std::string bare_name, text, result;
  std::vector<Parameter> parameters;
  bool takes_more = false, takes_more_names = false;
  bool by_name = false, by_type = false, needs_entry = false;
  bool is_misread = false;  // a syntax error is in it or around it
  std::int64_t line = 0;
  int definitions = 0;
};

std::string on_one_line(std::string_view text) {
  std::string out;
  for (const std::string_view word : words_of(text, " \t\r\n"))
    out.append(out.empty() ? "" : " ").append(word);
  return out;
}

std::string without_blanks(const Node* node) {
  std::string out;
  for (const Token& token : node == nullptr ? std::vector<Token>() : tokens_of(*node)) {
    if (!token.node->is_comment && token.text != ",") out += token.text;
  }
  return out;
}

class SignatureReader {
 public:
  explicit SignatureReader(const Tree& tree)
      : matches_(matches_of(tree, "signatures").value_or(std::vector<Match>())) {
    for (const Match& match : matches_) {
      for (const Capture& capture : match.captures) marks_.emplace(capture.node, capture.name);
      if (match["scope"] != nullptr) scopes_[match["scope"]] = match["name"]->text;
      if (match["exported_name"] != nullptr) exported_.insert(match["exported_name"]->text);
    }
  }

  // The public ones, by their names.
  [[nodiscard]] std::map<std::string, Signature> read() const {
    std::map<std::string, Signature> all;
    for (const Match& match : matches_) {
      const Node* function = match["function"];
      if (function == nullptr) continue;
      std::string name(match["name"]->text);
      std::string_view outermost = match["name"]->text;
      if (const Node* receiver = match["receiver"]) name.insert(0, std::string(receiver->text) + ".");
      bool is_hidden = false, is_exported = false;
      for (const Node* at = function; at != nullptr; at = at->parent) {
        is_hidden = is_hidden || is(at, "hidden");
        is_exported = is_exported || is(at, "exported");
        if (const auto scope = scopes_.find(at); scope != scopes_.end())
          name.insert(0, std::string(outermost = scope->second) + ".");
      }
      if (is_hidden || (is(function, "if_exported") && !is_exported && !exported_.contains(outermost)))
        continue;
      Signature& one = all[name];
      if (++one.definitions == 1) fill(match, one);
    }
    return all;
  }

 private:
  [[nodiscard]] bool is(const Node* node, std::string_view mark) const {
    return marks_.contains({node, mark});
  }

  [[nodiscard]] std::string types_in(const Node* result) const {
    Signature list;
    if (result == nullptr || !is(result, "list")) return without_blanks(result);
    read_parameters(*result, list);
    std::string types;
    for (const Parameter& one : list.parameters) types += (types.empty() ? "" : ",") + one.type;
    return types;
  }

  void read_parameters(const Node& list, Signature& out) const {
    bool is_positional = true;
    for (const Node* node : list.named_children()) {
      out.takes_more = out.takes_more || is(node, "rest");
      out.takes_more_names = out.takes_more_names || is(node, "named_rest");
      is_positional = is_positional && !is(node, "last_positional");
      if (is(node, "named_rest") || is(node, "last_positional") || is(node, "separator")) continue;
      const Node* type = node->child("type");
      Parameter one{"", (is(node, "rest") ? "..." : "") + without_blanks(type == nullptr ? node : type),
                    is(node, "optional") || is(node, "rest"), is_positional};
      const std::size_t count = out.parameters.size();
      for (const Node* part : node->children()) {
        if (part->field != "name" && part->field != "pattern" && part->field != "left") continue;
        one.name = part->text;
        out.parameters.push_back(one);
      }
      if (out.parameters.size() > count) continue;
      one.name = node->text.substr(0, node->text.find(':'));
      out.parameters.push_back(one);
    }
  }

  void fill(const Match& match, Signature& out) const {
    const Node* function = match["function"];
    const Node* result = match["parameters"]->parent->child("result");
    if (result == nullptr) result = match["parameters"]->parent->child("return_type");
    out.bare_name = match["name"]->text;
    out.by_name = is(function, "by_name");
    out.by_type = is(function, "by_type");
    out.needs_entry = is(function, "if_exported");
    out.line = match["name"]->line + 1;
    out.text = on_one_line(match["parameters"]->text);
    if (out.by_type && result != nullptr) out.text += " " + on_one_line(result->text);
    if (out.by_type) out.result = types_in(result);
    read_parameters(*match["parameters"], out);
    const std::uint32_t end = (result != nullptr ? result : match["parameters"])->end;
    out.is_misread = std::ranges::any_of(
        function->subtree(), [&](const Node& node) { return node.is_error && node.begin <= end; });
    for (const Node* at = function; at != nullptr; at = at->parent)
      out.is_misread = out.is_misread || at->is_error;
  }

  const std::vector<Match> matches_;
  std::set<std::pair<const Node*, std::string_view>> marks_;
  std::map<const Node*, std::string_view> scopes_;
  std::set<std::string_view> exported_;
};

std::string effect_by_types(const Signature& was, const Signature& now) {
  std::vector<Parameter> kept = now.parameters;
  if (kept.size() == was.parameters.size() + 1 && kept.back().is_optional) kept.pop_back();
  const bool is_same = std::ranges::equal(was.parameters, kept, {}, &Parameter::type, &Parameter::type);
  return is_same && was.result == now.result ? "" : "its callers may no longer compile";
}

std::string effect_by_names(const Signature& was, const Signature& now) {
  const auto positional = [](const Signature& one) {
    return static_cast<std::size_t>(std::ranges::count(one.parameters, true, &Parameter::is_positional));
  };
  for (std::size_t at = 0; at < was.parameters.size(); ++at) {
    const Parameter& old = was.parameters[at];
    const std::string name = "`" + old.name + "`";
    const auto same = std::ranges::find(now.parameters, old.name, &Parameter::name);
    if (same == now.parameters.end()) {
      if (old.is_positional && at >= positional(now) && !now.takes_more) return name + " is gone";
      if (was.by_name && !now.takes_more_names)
        return name + " is gone, so callers that pass it by name break";
    } else if (old.is_positional &&
               (!same->is_positional || same - now.parameters.begin() != static_cast<std::ptrdiff_t>(at))) {
      return name + " has moved, so callers that pass it by position break";
    } else if (old.is_optional && !same->is_optional) {
      return name + " is now required";
    }
  }
  for (std::size_t at = 0; at < now.parameters.size(); ++at) {
    const Parameter& added = now.parameters[at];
    if (!added.is_optional && (!added.is_positional || at >= positional(was)) &&
        std::ranges::count(was.parameters, added.name, &Parameter::name) == 0)
      return "`" + added.name + "` is new and required";
  }
  return "";
}

bool is_private_path(std::string_view path) {
  return std::ranges::any_of(words_of(path, "/"), [](std::string_view part) {
    return (part.starts_with('_') && !part.starts_with("__init__")) || part == "internal" ||
           is_side_folder(std::string(part) + "/");
  });
}

}  // namespace

std::vector<BrokenSignature> broken_signatures(std::string_view path, std::string_view before,
                                               std::string_view after) {
  const Syntax* syntax = syntax_of(path, before);
  if (syntax == nullptr || is_private_path(path)) return {};
  const Tree earlier(syntax, before), later(syntax, after);
  if (earlier.parsed() == nullptr || later.parsed() == nullptr) return {};
  const std::map<std::string, Signature> kept = SignatureReader(later).read();
  std::vector<BrokenSignature> out;
  for (const auto& [name, was] : SignatureReader(earlier).read()) {
    const auto found = kept.find(name);
    if (was.is_misread) continue;
    if (found == kept.end()) {
      // The parser may have passed over it.
      if (!later.problem().empty() && contains(after, was.bare_name)) continue;
      out.push_back({name, was.bare_name, was.text, "", "", 0, was.needs_entry});
      continue;
    }
    const Signature& now = found->second;
    if (was.definitions > 1 || now.definitions > 1) continue;  // overloads
    if (now.is_misread) continue;
    std::string effect = was.by_type ? effect_by_types(was, now) : effect_by_names(was, now);
    if (!effect.empty())
      out.push_back({name, was.bare_name, was.text, now.text, std::move(effect), now.line, was.needs_entry});
  }
  return out;
}

}  // namespace ez::languages
