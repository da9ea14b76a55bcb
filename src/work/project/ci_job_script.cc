#include "project/ci_job_script.h"
#include <algorithm>
#include <filesystem>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "base/split.h"
#include "languages/text.h"
#include "project/needs/settings.h"

namespace ez::project {
namespace {

using languages::contains;

// What an earlier block has passed on stands in it as ${NAME}.
std::string word_with_outputs(const std::string& text) {
  static const RE2 kUses(R"((?:[^"`\\$]*\$\{\w+\})+[^"`\\$]*)");
  return RE2::FullMatch(text, kUses) ? '"' + text + '"' : pasteable_word(text);
}

// Variables that describe the CI's machine, such as its caches, are set only for a block that names them.
std::string exports_of_block(const CiJob& job, const CiBlock& block, bool is_main) {
  static const RE2 kName(R"([A-Za-z_]\w*)"), kOfBuild(R"(CC|CXX|GOOS|GOARCH|NODE_ENV|[a-z\d_]+)");
  std::map<std::string, std::string> all(block.source->env.begin(), block.source->env.end());
  const std::map<std::string, std::string> own = all;
  all.insert(job.env.begin(), job.env.end());
  std::string text;
  for (const auto& [name, value] : all) {
    if (!RE2::FullMatch(name, kName) || languages::is_listed("PATH HOME", name)) continue;
    const bool is_named = contains(block.text, "$" + name) || contains(block.text, "${" + name);
    if (is_project_variable(name, value)
            ? !is_main && own.contains(name)
            : is_named || is_project_variable(name, "") || RE2::FullMatch(name, kOfBuild))
      text += " " + name + "=" + word_with_outputs(value);
  }
  return block.tox_environments.empty() ? text : text + " TOXENV=" + block.tox_environments;
}

std::vector<std::string> lines_of_block(const JobScript& script, const CiBlock& block, bool is_main) {
  static const RE2 kPipe(R"([^|]\|[^|])");
  std::vector<std::string> lines;
  if (!block.source->directory.empty()) {
    lines.push_back("cd " + word_with_outputs(block.source->directory));
  } else if (block.folder != script.folder) {
    const auto way = std::filesystem::path("/" + block.folder).lexically_relative("/" + script.folder);
    lines.push_back("cd " + pasteable_word(strip(way.string(), "/")));
  }
  std::string exports = exports_of_block(script.job, block, is_main);
  for (const TracedCall& call : block.calls) {
    const auto programs = call.ecosystem->commands.program_folder;
    const std::string folder = programs == nullptr ? "" : programs(script.tree, call.folder);
    if (!folder.empty() && !contains(exports, " PATH="))
      exports += " PATH=" + pasteable_word(folder) + ":$PATH";
  }
  if (!exports.empty()) lines.push_back("export" + exports);
  if (!block.source->has_pipefail && RE2::PartialMatch(block.text, kPipe))
    lines.emplace_back("set +o pipefail");
  lines.push_back(block.text);
  return lines;
}

// Whether it means the same as a member of an && list.
bool can_be_chained(const CiBlock* block) {
  static const RE2 kOther(R"([\n;#]|\|\||(?:^|[^&>])&(?:[^&]|$)|^\()");
  return !RE2::PartialMatch(block->text, kOther);
}

}  // namespace

std::string JobScript::of(const std::vector<const CiBlock*>& blocks) const {
  static const RE2 kChangesShell(
      R"((?:^|&& )(?:(?:cd|pushd|export|set|unset|source|\.|exec|exit)\b|\. |\w+=))");
  const bool is_chain = !shares_variables && std::ranges::all_of(blocks, can_be_chained);
  const char* separator = is_chain ? " && " : "\n";
  std::vector<std::string> pieces;
  if (shares_variables) pieces.push_back(". " + std::string(kCiJobFile) + " " + pasteable_word(job.name));
  for (const CiBlock* block : blocks) {
    const bool is_last = block == blocks.back(), passes_on = shares_variables && block->passes_on;
    const std::string text =
        join_texts(lines_of_block(*this, *block, is_last && block->use > CiBlock::Use::kPrepares), separator);
    if ((is_last && !passes_on) || (is_chain && !RE2::PartialMatch(text, kChangesShell))) {
      pieces.push_back(text);
    } else {
      pieces.push_back(is_chain ? "(" + text + ")" : "(\n" + text + "\n)");
    }
    const std::string& id = block->source->id;
    if (passes_on) pieces.push_back("ci_step_done " + (id.empty() ? "''" : output_variable(id, "")));
  }
  return join_texts(pieces, separator);
}

}  // namespace ez::project
