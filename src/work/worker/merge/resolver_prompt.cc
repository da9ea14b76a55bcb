// What a resolver that asks a model is told; see resolver.h.
#include <algorithm>

#include "base/shortened.h"
#include "orchestration/request_size.h"
#include "prompts/prompts.h"
#include "runners/llm/prompts.h"
#include "sandbox/files.h"
#include "worker/merge/resolver.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxListedPaths = 60;

void add_section(std::string& out, const std::string& title, const std::string& text) {
  out += "\n\n## " + title + "\n\n" + text;
}

// Between fences that the text does not hold.
std::string fenced(const std::string& text) {
  std::string fence = "```";
  while (text.find(fence) != std::string::npos) fence += '`';
  const bool ended = text.empty() || text.back() == '\n';
  return fence + "\n" + text + (ended ? "" : "\n") + fence + "\n";
}

std::string listed(const std::vector<std::string>& paths) {
  std::string out;
  for (std::size_t i = 0; i < paths.size() && i < kMaxListedPaths; ++i) out += "- " + paths[i] + "\n";
  if (paths.size() > kMaxListedPaths) out += "- … all of them: `allowed` in /ez/merge/merge.json\n";
  return out;
}

// The sides of the files that conflict, whole as long as they are small.
std::string sides_text(const Workspace& place, const MergeProblem& problem) {
  std::string out;
  for (const MergeFile& file : problem.files) {
    for (std::size_t i = 0; i < file.sides.size(); ++i) {
      const std::string side(kMergeSides[i]);
      out += "### " + side + " of " + file.path + "\n\n";
      if (file.sides[i].mode.empty()) {
        out += i == 0 ? "not there\n\n" : "deleted, or never there\n\n";
        continue;
      }
      const std::string shown = "/ez/merge/" + side + "/" + file.path;
      auto text = read_file(place.root() + shown, kMaxShownSide);
      const bool small = text.ok() && out.size() < kMaxShownSides && text->find('\0') == std::string::npos;
      out += small ? fenced(*text) + "\n" : "see " + shown + "\n\n";
    }
  }
  return out;
}

std::string what_to_do(const protocol::WorkItem& item, const MergeProblem& problem) {
  const std::string what =
      problem.check_failed ? prompts::text("merge/check-fails") : prompts::text("merge/markers");
  return prompts::text("merge/resolver",
                       {{"task", item.task}, {"problem", what}, {"files", listed(problem.allowed)}});
}

}  // namespace

std::string resolver_prompt(const protocol::WorkItem& item, const Workspace& place,
                            const MergeProblem& problem, const std::vector<protocol::ResolverTry>& earlier,
                            const std::string& check, const std::string& printed) {
  std::string out = what_to_do(item, problem);
  const std::string& asked = item.prompt.empty() ? item.run_command : item.prompt;
  if (!asked.empty())
    add_section(out, "What the task was asked for", shortened(asked, orchestration::kMaxRequestBytes));
  if (!item.merge.resolver->prompt.empty())
    add_section(out, "For this repository", shortened(item.merge.resolver->prompt, kMaxShownOutput));
  if (!problem.files.empty()) add_section(out, "The sides", sides_text(place, problem));
  if (problem.check_failed) {
    add_section(out, "The failing check",
                check + ". The end of what it printed:\n\n" + fenced(shortened(printed, kMaxShownOutput)));
  }
  std::string tried;
  for (std::size_t i = 0; i < earlier.size(); ++i)
    tried += std::to_string(i + 1) + ". " + earlier[i].error_message + "\n";
  if (!tried.empty()) add_section(out, "Earlier tries came to nothing", tried);
  return out;
}

}  // namespace ez::agents
