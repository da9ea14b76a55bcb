#include "worker/merge/merge_proposal.h"

#include "worker/merge/rules/text_merge.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxProposedBytes = 512 * 1024;

}  // namespace

Result<MergeProposal> propose_merge(const Git& git, const std::array<std::string, 3>& commits,
                                    const std::string& path) {
  std::array<std::string, 3> texts;
  for (std::size_t side = 0; side < commits.size(); ++side) {
    GitCall show;
    show.arguments = {"cat-file", "blob", commits[side] + ":" + path};
    show.max_output_bytes = kMaxProposedBytes;
    EZ_ASSIGN(ProcessOutcome blob, git.run(show));
    if (blob.cut || (blob.exit_code != 0 && side != 0) || blob.out.find('\0') != std::string::npos)
      return Error(Code::MergeConflict, path + " is no small text on both sides");
    texts[side] = std::move(blob.out);
  }
  rules::TextMerge merged = rules::merge_text(path, {texts[0], texts[1], texts[2]});
  return MergeProposal{std::move(merged.text), !merged.joined_additions, std::move(merged.problem)};
}

}  // namespace ez::agents
