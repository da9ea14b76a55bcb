#include "languages/shell/script.h"

#include <algorithm>
#include <utility>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/syntax/tree.h"

namespace ez::languages::shell {
namespace {

constexpr std::size_t kMaxReparsedBytes = 1 << 20;

std::optional<Command::Kind> command_kind(const Node& node) {
  using enum Command::Kind;
  const std::string_view type = node.kind;
  if (type == "compound_statement") return node.text.starts_with("((") ? kSimple : kGroup;
  if (type == "subshell") return kSubshell;
  if (type == "if_statement") return kIf;
  if (type == "case_statement") return kCase;
  if (type == "function_definition") return kFunction;
  if (type == "while_statement" || type.ends_with("for_statement")) return kLoop;
  if (type.starts_with("variable_assignment") ||
      is_listed("command declaration_command unset_command test_command", type))
    return kSimple;
  return std::nullopt;
}

void append_unescaped(std::string_view text, bool in_quotes, Word& word) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool escapes = text[at] == '\\' && at + 1 < text.size() &&
                         (!in_quotes || is_listed("$ ` \" \\ \n", text.substr(at + 1, 1)));
    if (!escapes || text[++at] != '\n') word.text += text[at];
  }
}

// The grammar nests `!`, pipes and redirections differently than a shell does, so operators are taken in
// their order and not by their place in the tree.
class ScriptReader {
 public:
  explicit ScriptReader(std::string_view script) : script_(script) {}

  // Adds to the last block of `owner`.
  void read(const Node& node, Command& owner) {
    const std::string_view type = node.kind;
    if (is_listed("then elif else do case_item", type)) owner.blocks.emplace_back();
    Block& block = owner.blocks.back();
    if (!node.is_named) return read_operator(type, block);
    if (const auto kind = command_kind(node)) return read_command(node, *kind, block);
    if (type.ends_with("_redirect")) return read_redirection(node, owner);
    if (type == "redirected_statement" && node.child("body") == nullptr) begin_command(block);
    if (is_listed("program list pipeline redirected_statement negated_command elif_clause else_clause "
                  "do_group case_item",
                  type)) {
      for (const Node* child : node.children()) read(*child, owner);
    } else if (!node.is_comment) {
      add_word(node, owner.words);
    }
  }

  bool misread = false;
  // Where a command ends that the grammar continues on the next line, as it may after `a | b | c`.
  std::optional<std::size_t> missed_end;

 private:
  [[nodiscard]] std::string_view between(std::size_t begin, std::size_t end) const {
    return script_.substr(std::min(begin, script_.size()), end - begin);
  }

  void read_operator(std::string_view sign, Block& block) {
    negated_ = sign == "!";
    if (block.empty()) return;
    if (sign == "&") block.back().in_background = true;
    if (is_listed("&& || | |&", sign)) joint_ = sign;
  }

  Command& begin_command(Block& block) {
    const std::string_view joint = std::exchange(joint_, {});
    if (joint.empty() || block.empty()) block.emplace_back();
    std::vector<Pipeline>& pipelines = block.back().pipelines;
    if (pipelines.empty() || !is_listed("| |&", joint))
      pipelines.push_back({joint == "||", std::exchange(negated_, false)});
    word_end_.reset();
    return pipelines.back().commands.emplace_back();
  }

  void read_command(const Node& node, Command::Kind kind, Block& block) {
    Command& command = begin_command(block);
    command.kind = kind;
    command.source = between(node.begin, node.end);
    if (kind == Command::Kind::kSimple) {
      read_part(node, command);
      misread = misread || is_listed("then elif else fi do done esac { } ! coproc", command.program());
      return;
    }
    command.blocks.emplace_back();
    for (const Node* child : node.children()) read(*child, command);
    word_end_ = node.end;
  }

  // The rest of the line that opens a here-document lies inside its node.
  void read_redirection(const Node& node, Command& owner) {
    const auto last = [&]() -> Command& {
      return owner.blocks.back().back().pipelines.back().commands.back();
    };
    if (owner.blocks.back().empty()) return;
    if (node.kind != "heredoc_redirect") return read_part(node, last());
    last().direct = false;
    for (const Node* child : node.children()) {
      if (child->kind.starts_with("heredoc_")) {
        misread = misread || (child->kind == "heredoc_end" && child->text.empty());
        word_end_.reset();
      } else if (is_listed("word number string raw_string concatenation", child->kind) ||
                 child->kind.ends_with("expansion")) {
        read_part(*child, last());
      } else {
        read(*child, owner);
      }
    }
  }

  void read_part(const Node& node, Command& command) {
    const std::string_view type = node.kind;
    if (node.is_comment) return;
    if (type.ends_with("command") || type.ends_with("_expression") || type == "variable_assignments") {
      for (const Node* child : node.children()) read_part(*child, command);
    } else if (type.ends_with("_redirect")) {
      const std::vector<const Node*> parts = node.children();
      const auto sign = std::ranges::find(parts, false, &Node::is_named);
      command.direct = command.direct && node.text == "2>&1";
      for (auto part = sign; part != parts.end(); ++part) {
        if (part - sign > 1) read_part(**part, command);  // arguments after the target
        if (part - sign <= 1) note_line_end(**part);
        if (part - sign == 1 && (*sign)->kind == "<" && (*part)->text != "/dev/null")
          command.reads_file = true;
      }
    } else {
      if (command.program() == "[[") word_end_.reset();
      misread = misread || (type == "regex" && command.program() != "[[");
      note_line_end(node);
      add_word(node,
               type == "variable_assignment" && command.words.empty() ? command.assignments : command.words);
    }
  }

  void note_line_end(const Node& node) {
    const std::optional<std::size_t> end = std::exchange(word_end_, node.end);
    if (!end || missed_end) return;
    Word gap;
    append_unescaped(between(*end, node.begin + 1), false, gap);
    if (gap.text.find('\n') != std::string::npos) missed_end = end;
  }

  void add_word(const Node& node, std::vector<Word>& words) const {
    const std::string_view source = between(node.begin, node.end);
    // cppcheck-suppress mismatchingContainerExpression ; both are views of one script
    if (words.empty() || words.back().source.end() != source.begin()) words.push_back({source});
    words.back().source = {words.back().source.begin(), source.end()};
    unquote(node, words.back());
  }

  void unquote(const Node& node, Word& word) const {
    const std::string_view type = node.kind, text = between(node.begin, node.end);
    if (is_listed("concatenation command_name variable_assignment", type)) {
      for (const Node* child : node.children()) unquote(*child, word);
    } else if (type == "raw_string" && text.size() > 1) {
      word.text += text.substr(1, text.size() - 2);
    } else {
      const bool in_quotes = type == "string" && text.size() > 1;
      append_unescaped(in_quotes ? text.substr(1, text.size() - 2) : text, in_quotes, word);
      const bool expands = text.find_first_of(in_quotes ? "$`" : "$`*?(") != text.npos;
      word.expands = word.expands || expands;
      word.substitutes = word.substitutes || (expands && text.find_first_of("(`") != text.npos);
    }
  }

  const std::string_view script_;
  std::string_view joint_;  // the operator before the next command
  bool negated_ = false;
  std::optional<std::size_t> word_end_;  // of the last word of the current command
};

void collect_commands(Block& block, bool direct, bool& diverted, std::vector<Command>& out) {
  for (List& list : block) {
    for (Pipeline& pipeline : list.pipelines) {
      for (Command& command : pipeline.commands) {
        command.direct = command.direct && direct && !list.in_background && pipeline.commands.size() == 1 &&
                         !pipeline.negated;
        // A function or an alias may stand in for a later program, and `exec` may redirect it.
        if (command.kind == Command::Kind::kFunction || is_listed("exec alias", command.program()))
          diverted = true;
        command.direct = command.direct && !diverted;
        if (command.kind == Command::Kind::kSimple) out.push_back(command);
        for (std::size_t i = 0; i < command.blocks.size(); ++i)
          collect_commands(command.blocks[i], command.direct && !command.is_condition(i), diverted, out);
      }
    }
  }
}

// False: some lie inside compound commands.
bool collect_pipelines(const Block& block, std::vector<std::string_view>& out) {
  bool is_flat = true;
  for (const List& list : block) {
    for (const Pipeline& pipeline : list.pipelines) {
      bool continues = false;
      for (const Command& command : pipeline.commands) {
        for (const Block& inner : command.blocks) collect_pipelines(inner, out);
        is_flat = is_flat && command.blocks.empty();
        const bool is_simple = command.blocks.empty() && !command.source.empty();
        if (is_simple && continues) out.back() = {out.back().begin(), command.source.end()};
        if (is_simple && !continues) out.push_back(command.source);
        continues = is_simple;
      }
    }
  }
  return is_flat;
}

}  // namespace

std::string_view Command::program() const {
  return kind != Kind::kSimple || words.empty() ? std::string_view() : words[0].text;
}

const Word* Command::inner_script() const {
  const auto is_shell = [](const Word& word) {
    return is_listed("sh bash", word.text.substr(word.text.rfind('/') + 1));
  };
  const bool has_one = words.size() > 2 && std::ranges::any_of(words, is_shell) &&
                       is_listed("-c -ec -lc -euc -xc", words[words.size() - 2].text);
  return has_one || (program() == "eval" && words.size() == 2) ? &words.back() : nullptr;
}

std::optional<Block> parse_script(std::string_view script) {
  std::string text = std::string(script) + "\n";  // its offsets stay those of the script
  for (std::size_t at = 0, end = 0;
       (at = text.find("${{", end)) != text.npos && (end = text.find("}}", at)) != text.npos;)
    text.replace(at + 2, end - at - 1, end - at - 1, 'x');
  // In any command, the grammar takes what follows `==` for a regular expression.
  for (std::size_t at = 0; (at = text.find(" ==", at)) != text.npos;) text[++at] = '!';
  for (std::size_t parsed = 0; parsed < kMaxReparsedBytes; parsed += text.size()) {
    const Tree tree(syntax_of(".sh"), text);
    ScriptReader reader(script);
    Command whole;
    whole.blocks.emplace_back();
    reader.read(tree.root(), whole);
    if (!reader.missed_end && !reader.misread && tree.problem().empty()) return std::move(whole.blocks[0]);
    if (!reader.missed_end || std::exchange(text[*reader.missed_end], ';') == ';') break;
  }
  return std::nullopt;
}

std::vector<Command> commands_in(std::string_view script) {
  std::vector<Command> commands;
  bool diverted = false;
  if (std::optional<Block> block = parse_script(script)) collect_commands(*block, true, diverted, commands);
  return commands;
}

std::optional<std::string> without_pipelines(std::string_view script,
                                             const std::function<bool(std::string_view)>& drops) {
  static const RE2 kEmpty(R"((?m)^(?:: && )*:$\n?|^(?:: && )+|(?: && :)+$)"), kJoined(R"(<<|[&|][ \\]*\n)"),
      kDocument(R"( <<-? ?['"]?\w+['"]?)");
  const std::optional<Block> block = parse_script(script);
  if (!block) return std::nullopt;
  std::vector<std::string_view> pipelines;
  const bool is_flat = collect_pipelines(*block, pipelines);
  std::string out;
  std::size_t copied = 0;
  for (const std::string_view pipeline : pipelines) {
    const auto begin = static_cast<std::size_t>(pipeline.data() - script.data());
    if (begin < copied || !drops(pipeline)) continue;
    out.append(script.substr(copied, begin - copied)) += ':';
    if (std::string opener; RE2::Extract(re2_text(pipeline), kDocument, R"(\0)", &opener)) out += opener;
    copied = begin + pipeline.size();
    // Left by itself, its redirection would empty the file, or seem to change the path.
    static const RE2 kOutput(R"(\A([ \t]*>[ \t]*(?:[\w./$~-]+|"[\w./${}-]+"|> *"?\$GITHUB_PATH"?)))"
                             R"([ \t]*(?:\n|;|&&|\z))");
    if (std::string output; RE2::PartialMatch(re2_text(script.substr(copied)), kOutput, &output))
      copied += output.size();
  }
  out.append(script.substr(copied));
  if (copied == 0 || !is_flat || RE2::PartialMatch(out, kJoined)) return out;
  RE2::GlobalReplace(&out, kEmpty, "");
  return std::string(strip(out));
}

}  // namespace ez::languages::shell
