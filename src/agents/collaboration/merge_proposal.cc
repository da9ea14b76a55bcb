#include "agents/collaboration/merge_proposal.h"

#include <cctype>

#include "agents/sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxProposedBytes = 512 * 1024;
using MergeTexts = std::array<std::string, 3>;

// Each word and each other character on a line of its own; the end of a line is an empty one.
std::string one_word_a_line(const std::string& text) {
  const auto in_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c >= 0x80; };
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\n') out += text[i];
    if (!in_word(text[i]) || !in_word(text[i + 1])) out += '\n';
  }
  return out;
}

std::string words_in_lines_again(const std::string& words) {
  std::string out;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] != '\n' || i == 0 || words[i - 1] == '\n') out += words[i];
  }
  return out;
}

Result<std::string> merge_texts(const Git& git, const MergeTexts& texts, const std::string& option) {
  const TemporaryFolder folder("proposal");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder for a proposal");
  GitCall call;
  call.arguments = {"merge-file", "--stdout", option};
  for (const std::size_t side : {1U, 0U, 2U}) {
    call.arguments.push_back(folder.path() + "/" + std::to_string(side));
    EZ_TRY(write_file(call.arguments.back(), texts[side]));
  }
  EZ_ASSIGN(ProcessOutcome merged, git.run(call));
  if (merged.exit_code != 0) return Error(Code::MergeConflict, "the texts do not merge");
  return std::move(merged.out);
}

}  // namespace

Result<MergeProposal> propose_merge(const Git& git, const std::array<std::string, 3>& commits,
                                    const std::string& path) {
  MergeTexts lines;
  MergeTexts words;
  for (std::size_t side = 0; side < commits.size(); ++side) {
    GitCall show;
    show.arguments = {"cat-file", "blob", commits[side] + ":" + path};
    show.max_output_bytes = kMaxProposedBytes;
    EZ_ASSIGN(ProcessOutcome blob, git.run(show));
    if (blob.cut || (blob.exit_code != 0 && side != 0) || blob.out.find('\0') != std::string::npos)
      return Error(Code::MergeConflict, path + " is no small text on both sides");
    words[side] = one_word_a_line(blob.out);
    lines[side] = std::move(blob.out);
  }
  if (const auto fine = merge_texts(git, words, "--quiet"); fine.ok())
    return MergeProposal{words_in_lines_again(*fine), true};
  EZ_ASSIGN(std::string both, merge_texts(git, lines, "--union"));
  return MergeProposal{std::move(both), false};
}

}  // namespace ez::agents
