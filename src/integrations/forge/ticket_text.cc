#include "forge/ticket_text.h"

#include "base/ascii.h"
#include "base/split.h"
#include "forge/issues.h"

namespace ez::forge {
namespace {

struct TextBlock {
  bool is_code = false;
  std::string text;
};

struct TextSpan {
  enum class Kind { kText, kCode, kLink, kBreak };
  Kind kind = Kind::kText;
  std::string text;
};

std::vector<TextBlock> blocks_of(std::string_view markdown) {
  std::vector<TextBlock> blocks;
  std::string_view fence;
  bool continues = false;
  for (std::string_view line : split_ended<std::string_view>(markdown, '\n')) {
    const std::string_view bare = strip(line);
    if (fence.empty() ? bare.starts_with("```") && !line.starts_with("    ") : bare == fence) {
      fence = fence.empty() ? bare.substr(0, bare.find_first_not_of('`')) : "";
      continues = false;
      continue;
    }
    const bool is_code = !fence.empty() || line.starts_with("    ");
    if (bare.empty() && !(is_code && continues)) {
      continues = false;
      continue;
    }
    if (is_code && line.starts_with(' ')) line.remove_prefix(fence.empty() ? 4 : 1);
    if (continues && blocks.back().is_code == is_code) {
      blocks.back().text.append("\n").append(line);
    } else if (!line.empty()) {
      blocks.push_back({is_code, std::string(line)});
    }
    continues = true;
  }
  return blocks;
}

std::vector<TextSpan> spans_of(std::string_view text) {
  using enum TextSpan::Kind;
  std::vector<TextSpan> spans;
  while (!text.empty()) {
    std::size_t size = 1;
    const std::size_t closing = text[0] == '`' ? text.find_first_of("`\n", 1) : text.npos;
    if (text[0] == '\n') {
      spans.push_back({kBreak, "\n"});
    } else if (closing != text.npos && closing > 1 && text[closing] == '`') {
      spans.push_back({kCode, std::string(text.substr(1, closing - 1))});
      size = closing + 1;
    } else if (text.starts_with("https://") || text.starts_with("http://")) {
      spans.push_back(
          {kLink, std::string(strip(text.substr(0, text.find_first_of(" \t\n<>\"`[]{}|\\^!")), ".,;:?)"))});
      size = spans.back().text.size();
    } else {
      if (spans.empty() || spans.back().kind != kText) spans.emplace_back();
      spans.back().text += text[0];
    }
    text.remove_prefix(size);
  }
  return spans;
}

Value adf_span(const TextSpan& span) {
  if (span.kind == TextSpan::Kind::kBreak) return Value::Map{{"type", "hardBreak"}};
  Value node(Value::Map{{"type", "text"}, {"text", span.text}});
  Value marks;
  if (span.kind == TextSpan::Kind::kCode) marks.push(Value::Map{{"type", "code"}});
  if (span.kind == TextSpan::Kind::kLink)
    marks.push(Value::Map{{"type", "link"}, {"attrs", Value::Map{{"href", span.text}}}});
  if (!marks.is_null()) node.set("marks", marks);
  return node;
}

std::string wiki_span(const TextSpan& span) {
  constexpr std::string_view kMarkup = "{}[]!*_-+^~|#";
  if (span.kind == TextSpan::Kind::kLink) return "[" + span.text + "]";
  std::string out;
  for (const char c : span.text) {
    if (kMarkup.find(c) != kMarkup.npos) out += '\\';
    out += c == '\\' ? "&#92;" : std::string(1, c);
  }
  return span.kind == TextSpan::Kind::kCode ? "{{" + out + "}}" : out;
}

std::string wiki_code(std::string text) {
  const std::string small = lower(text);
  for (auto at = small.find("{noformat"); at != small.npos; at = small.find("{noformat", at + 1))
    text[at] = '(';
  return "{noformat}\n" + text + "\n{noformat}";
}

std::string with_line_ends(std::string_view text, const std::string& end) {
  std::string out;
  for (const char c : strip(text)) out += c == '\n' ? end : std::string(1, c);
  return out;
}

std::string adf_marked_text(const Value& node) {
  std::string text = text_at(node, "text");
  for (const Value& mark : list_at(node, "marks")) {
    const std::string type = text_at(mark, "type");
    const std::string target = text_at(mark, "attrs.href");
    if (type == "code") text.insert(0, "`").append("`");
    if (type == "strike") text.insert(0, "~~").append("~~");
    if (type == "link" && target != text) text.insert(0, "[").append("](" + target + ")");
  }
  return text;
}

std::string adf_list(const Value& node, bool is_ordered) {
  std::string out;
  int number = 0;
  for (const Value& item : list_at(node, "content"))
    out += (is_ordered ? std::to_string(++number) + ". " : "- ") +
           with_line_ends(adf_to_markdown(item), "\n   ") + "\n";
  return out + "\n";
}

std::string with_last_line(std::string_view given, std::string_view start, std::string_view end,
                           std::string_view new_start, std::string_view new_end) {
  std::string text(strip(given));
  const std::size_t line = text.rfind('\n') + 1;
  if (text.size() < line + start.size() + end.size() || text.compare(line, start.size(), start) != 0 ||
      !text.ends_with(end))
    return text;
  text.resize(text.size() - end.size());
  return text.replace(line, start.size(), new_start).append(new_end);
}

}  // namespace

std::string adf_to_markdown(const Value& node) {
  const std::string type = text_at(node, "type");
  const auto attribute = [&](std::string_view key) { return text_at(member_at(node, "attrs"), key); };
  if (type == "text") return adf_marked_text(node);
  if (type == "hardBreak") return "\n";
  if (type == "rule") return "---\n\n";
  if (type == "date") return format_time(leading_number(attribute("timestamp").substr(0, 13))).substr(0, 10);
  if (type == "media" || type == "mediaInline") return "(attachment " + attribute("alt") + ")";
  if (type == "emoji") return attribute("shortName");
  if (type == "mention" || type == "status") return attribute("text");
  if (type.ends_with("Card")) return attribute("url") + (type == "inlineCard" ? "" : "\n\n");
  if (type.ends_with("List")) return adf_list(node, type == "orderedList");
  std::string inner = attribute("title").empty() ? "" : attribute("title") + "\n\n";
  for (const Value& child : list_at(node, "content")) inner += adf_to_markdown(child);
  if (type == "codeBlock") return "```" + attribute("language") + "\n" + inner + "\n```\n\n";
  if (type == "heading") return "## " + inner + "\n\n";
  if (type == "blockquote") return "> " + with_line_ends(inner, "\n> ") + "\n\n";
  if (type == "taskItem") return (attribute("state") == "DONE" ? "[x] " : "[ ] ") + inner;
  if (type == "tableCell" || type == "tableHeader") return "| " + with_line_ends(inner, " ") + " ";
  if (type == "tableRow") return inner + "|\n";
  return std::string(strip(inner, "\n")) + (type == "doc" || inner.empty() ? "" : "\n\n");
}

Value markdown_to_adf(std::string_view markdown) {
  Value::List nodes;
  for (const TextBlock& block : blocks_of(markdown)) {
    Value content;
    if (block.is_code) {
      content.push(adf_span({TextSpan::Kind::kText, block.text}));
    } else {
      for (const TextSpan& span : spans_of(block.text)) content.push(adf_span(span));
    }
    nodes.emplace_back(Value::Map{{"type", block.is_code ? "codeBlock" : "paragraph"}, {"content", content}});
  }
  return Value::Map{{"type", "doc"}, {"version", 1}, {"content", nodes}};
}

std::string markdown_to_wiki(std::string_view markdown) {
  std::string out;
  for (const TextBlock& block : blocks_of(markdown)) {
    if (!out.empty()) out += "\n\n";
    if (block.is_code) {
      out += wiki_code(block.text);
    } else {
      for (const TextSpan& span : spans_of(block.text)) out += wiki_span(span);
    }
  }
  return out;
}

std::string with_visible_mark(std::string_view markdown) {
  return with_last_line(markdown, kMarkStart, kMarkEnd, "`ez:", "`");
}

std::string with_hidden_mark(std::string_view text) {
  return with_last_line(with_last_line(text, "{{ez:", "}}", kMarkStart, kMarkEnd), "`ez:", "`", kMarkStart,
                        kMarkEnd);
}

}  // namespace ez::forge
