#include "languages/shell/ignored_failure.h"

#include <algorithm>
#include <set>

#include "languages/shell/script.h"

namespace ez::languages::shell {
namespace {

template <typename Test>
bool has_command(const List& list, const Test& test) {
  return std::ranges::any_of(list.pipelines,
                             [&](const Pipeline& one) { return std::ranges::any_of(one.commands, test); });
}

bool reads_status(const Command& command) {
  const auto reads = [](const Word& word) { return word.text.find("$?") != std::string::npos; };
  if (std::ranges::any_of(command.words, reads) || std::ranges::any_of(command.assignments, reads))
    return true;
  return std::ranges::any_of(command.blocks, [](const Block& block) {
    return !block.empty() && has_command(block.front(), reads_status);
  });
}

std::string list_text(const List& list) {
  std::string text;
  for (const Pipeline& pipeline : list.pipelines) {
    text.append(text.empty() ? "" : " &&").append(pipeline.negated ? " !" : "");
    for (const Command& command : pipeline.commands) {
      if (&command != pipeline.commands.data()) text += " |";
      if (command.words.empty()) text.append(" ").append(command.source);
      for (const Word& word : command.words) text += " " + word.text;
    }
  }
  return text.substr(1);
}

class FailureReader {
 public:
  // `is_read`: something looks at the status with which the block ends.
  void read(const Block& block, bool is_read) {
    for (std::size_t at = 0; at < block.size() && found.empty(); ++at) {
      const List& list = block[at];
      const bool has_reader =
          list.in_background || (at + 1 == block.size() ? is_read : has_command(block[at + 1], reads_status));
      if (!has_reader && asserts(list)) found = list_text(list);
      for (const Pipeline& pipeline : list.pipelines) {
        for (const Command& command : pipeline.commands)
          read_inside(command, has_reader || has_command(list, reads_status));
      }
    }
  }

  std::string found;

 private:
  void read_inside(const Command& command, bool is_read) {
    using enum Command::Kind;
    if (command.kind == kFunction && !command.words.empty() && reacts(command))
      reacting_functions_.insert(command.words[0].text);
    const bool has_conditions = command.kind == kIf || command.kind == kLoop;
    for (std::size_t i = 0; i < command.blocks.size(); ++i) {
      if (command.is_condition(i)) continue;
      read(command.blocks[i], !has_conditions || (command.kind == kIf && is_read));
    }
  }

  // It leaves, records a result or tidies up, so what stands before it is a condition.
  [[nodiscard]] bool reacts(const Command& command) const {
    for (const Block& block : command.blocks) {
      for (const List& list : block) {
        if (has_command(list, [this](const Command& one) { return reacts(one); })) return true;
      }
    }
    const std::string program(command.program());
    return command.kind == Command::Kind::kSimple &&
           (program.empty() || program.starts_with("((") || reacting_functions_.contains(program) ||
            is_listed("exit return break continue false export . source rm kill", program));
  }

  [[nodiscard]] bool asserts(const List& list) const {
    if (std::ranges::any_of(list.pipelines, &Pipeline::after_failure) ||
        has_command(list, [](const Command& one) { return one.blocks.size() > 1; }))
      return false;
    if (list.pipelines.back().negated) return true;
    const auto prepares = [](const Pipeline& one) {
      return !one.negated && is_listed("cd mkdir rm touch chmod export", one.commands[0].program());
    };
    return !std::all_of(list.pipelines.begin(), list.pipelines.end() - 1, prepares) &&
           std::ranges::none_of(list.pipelines.back().commands, [&](const auto& one) { return reacts(one); });
  }

  std::set<std::string> reacting_functions_;
};

// `after_success`: the block is the branch of a condition.
bool demands_failure(const Block& block, bool after_success) {
  const auto demands_inside = [](const Command& command) {
    for (std::size_t i = 0; i < command.blocks.size(); ++i) {
      if (!command.is_condition(i) &&
          demands_failure(command.blocks[i], command.kind == Command::Kind::kIf && i % 2 == 1))
        return true;
    }
    const Word* inner = command.inner_script();
    return reads_status(command) ||
           (inner != nullptr && inner->text.size() < command.source.size() && expects_failure(inner->text));
  };
  for (const List& list : block) {
    for (const Pipeline& pipeline : list.pipelines) {
      const Command& first = pipeline.commands[0];
      const bool fails =
          first.program() == "false" || (first.program() == "exit" && first.words.size() > 1 &&
                                         !first.words[1].expands && first.words[1].text != "0");
      if (!pipeline.after_failure && (pipeline.negated || (after_success && fails))) return true;
      after_success = &pipeline != &list.pipelines.back();
    }
    if (has_command(list, demands_inside)) return true;
  }
  return false;
}

}  // namespace

std::string ignored_failure(std::string_view script) {
  FailureReader reader;
  reader.read(parse_script(script).value_or(Block()), true);
  return reader.found;
}

bool expects_failure(std::string_view script) {
  return demands_failure(parse_script(script).value_or(Block()), false);
}

}  // namespace ez::languages::shell
