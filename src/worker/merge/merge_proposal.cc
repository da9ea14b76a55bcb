#include "worker/merge/merge_proposal.h"

#include <algorithm>
#include <cctype>
#include <optional>

#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxProposedBytes = 512 * 1024;
constexpr std::size_t kProposalMarker = 43;  // a width that texts do not have by chance
constexpr std::size_t kMaxWordMerges = 100;  // each is a call of git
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

// With the base in each conflict, git shows the sides whole; otherwise it takes out the lines that they
// share.
Result<ProcessOutcome> merge_texts(const Git& git, const MergeTexts& texts) {
  const TemporaryFolder folder("proposal");
  if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder for a proposal");
  GitCall call;
  call.arguments = {"merge-file", "--stdout", "--diff3", "--marker-size=" + std::to_string(kProposalMarker)};
  for (const std::size_t side : {1U, 0U, 2U}) {
    call.arguments.push_back(folder.path() + "/" + std::to_string(side));
    EZ_TRY(write_file(call.arguments.back(), texts[side]));
  }
  EZ_ASSIGN(ProcessOutcome merged, git.run(call));
  // The status is the number of conflicts, up to 127.
  if (merged.exit_code < 0 || merged.exit_code > 127 || merged.cut)
    return Error(Code::MergeConflict, "the texts do not merge");
  return merged;
}

// The sign of a line that is a marker of merge_texts(); 0: it is none.
char proposal_marker(std::string_view line) {
  const bool is_marker = std::string_view("<|=>").find(line[0]) != std::string_view::npos &&
                         line.find_first_not_of(line[0]) == kProposalMarker;
  return is_marker ? line[0] : '\0';
}

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
  text.remove_prefix(line.size());
  return line;
}

bool has_proposal_marker(std::string_view text) {
  while (!text.empty()) {
    if (proposal_marker(take_line(text)) != '\0') return true;
  }
  return false;
}

// Nullopt: the sides changed the same words, or both only added lines.
std::optional<std::string> merge_words(const Git& git, const MergeTexts& hunk) {
  if (hunk[0].empty()) return std::nullopt;
  const auto merged =
      merge_texts(git, {one_word_a_line(hunk[0]), one_word_a_line(hunk[1]), one_word_a_line(hunk[2])});
  if (!merged.ok() || merged->exit_code != 0) return std::nullopt;
  return words_in_lines_again(merged->out);
}

MergeProposal settle_hunks(const Git& git, std::string_view marked) {
  MergeProposal proposal{"", true};
  MergeTexts hunk;
  std::string* into = &proposal.text;
  for (std::size_t hunks = 0; !marked.empty();) {
    const std::string_view line = take_line(marked);
    const char marker = proposal_marker(line);
    if (marker == '\0') {
      into->append(line);
    } else if (marker != '>') {
      into = &hunk[marker == '|' ? 0 : marker == '<' ? 1 : 2];
    } else {
      const auto by_words = ++hunks <= kMaxWordMerges ? merge_words(git, hunk) : std::nullopt;
      proposal.text += by_words ? *by_words : hunk[1] + hunk[2];
      proposal.by_words = proposal.by_words && by_words;
      hunk = {};
      into = &proposal.text;
    }
  }
  return proposal;
}

}  // namespace

Result<MergeProposal> propose_merge(const Git& git, const std::array<std::string, 3>& commits,
                                    const std::string& path) {
  MergeTexts lines;
  for (std::size_t side = 0; side < commits.size(); ++side) {
    GitCall show;
    show.arguments = {"cat-file", "blob", commits[side] + ":" + path};
    show.max_output_bytes = kMaxProposedBytes;
    EZ_ASSIGN(ProcessOutcome blob, git.run(show));
    if (blob.cut || (blob.exit_code != 0 && side != 0) || blob.out.find('\0') != std::string::npos)
      return Error(Code::MergeConflict, path + " is no small text on both sides");
    if (has_proposal_marker(blob.out))
      return Error(Code::MergeConflict, path + " has conflict markers of its own");
    lines[side] = std::move(blob.out);
  }
  EZ_ASSIGN(const ProcessOutcome merged, merge_texts(git, lines));
  return settle_hunks(git, merged.out);
}

}  // namespace ez::agents
