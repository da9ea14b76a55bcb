#include "teamwork/publishing/commits.h"

#include <sys/stat.h>
#include <sstream>

#include "base/ascii.h"
#include "base/split.h"
#include "git/mirror/bare.h"
#include "git/mirror/mirrors.h"
#include "git/workspace/spool.h"

namespace ez::teamwork {
namespace {

constexpr std::string_view kBridgeAuthor = "ez-bridge@localhost";

}  // namespace

bool PublishedCommits::is_plain() const {
  return settings_.name.empty() && settings_.signing_key.empty() && settings_.co_authors.empty();
}

Result<std::string> PublishedCommits::twin_of(const std::string& commit) {
  if (twins_.contains(commit)) return known_twin(commit);
  const std::string by_ez = "--committer=<" + std::string(agents::kGitEmail) + ">";
  EZ_ASSIGN(const std::string list, git_.text({"log", "--topo-order", "--reverse", "--format=%H %P%x09%ae",
                                               by_ez, commit, "^" + base_, "--"}));
  for (const std::string& line : agents::split_lines(list)) {
    const std::size_t tab = line.find('\t');
    std::vector<std::string> parents = split_ended(line.substr(0, tab), ' ');
    const std::string each = parents.front();
    parents.erase(parents.begin());
    if (twins_.contains(each)) continue;
    const bool is_bridge = parents.size() == 2 && line.substr(tab + 1) == kBridgeAuthor;
    if (is_bridge) bridges_[each] = parents[0];
    EZ_ASSIGN(const std::string twin, is_bridge ? Result<std::string>(parents[1]) : twin_with(each, parents));
    twins_[each] = twin;
    if (twin != each) originals_[twin] = each;
  }
  return known_twin(commit);
}

Result<std::string> PublishedCommits::twin_with(const std::string& commit,
                                                const std::vector<std::string>& parents) const {
  std::vector<std::string> published = parents;
  for (std::string& parent : published) parent = known_twin(parent);
  if (parents.size() == 2 && bridges_.contains(parents[1])) {
    const std::string tip = published[1];
    const std::string before = known_twin(bridges_.at(parents[1]));
    EZ_ASSIGN(const bool grew, git_.is_ancestor(before, tip));
    if (!grew || published[0] == before) {
      EZ_ASSIGN(const std::string changes, git_.text({"diff-tree", "--name-only", tip, commit}));
      return changes.empty() ? Result<std::string>(tip) : make_twin(commit, {tip});
    }
  }
  return is_plain() && published == parents ? Result<std::string>(commit) : make_twin(commit, published);
}

Result<std::string> PublishedCommits::bridge(const std::string& pushed, const std::string& tip) const {
  const auto known = originals_.find(pushed);
  const std::string own = known == originals_.end() ? pushed : known->second;
  EZ_ASSIGN(const bool grew, git_.is_ancestor(own, tip));
  if (grew) return tip;
  agents::GitCall call;
  call.arguments = {
      "commit-tree", tip + "^{tree}", "-p", own, "-p", tip, "-m", "The branch as people left it"};
  call.environment = {"GIT_AUTHOR_EMAIL=" + std::string(kBridgeAuthor)};
  return git_.text(call);
}

std::string PublishedCommits::known_twin(const std::string& commit) const {
  const auto known = twins_.find(commit);
  return known == twins_.end() ? commit : known->second;
}

Result<std::string> PublishedCommits::make_twin(const std::string& commit,
                                                const std::vector<std::string>& parents) const {
  EZ_ASSIGN(const std::string original, git_.text({"cat-file", "commit", commit}));
  const std::string trailer = std::string(agents::kTwinTrailer) + ": ";
  const auto end = original.find("\n\n");
  if (end == original.npos || original.find("\n" + trailer) != original.npos) return commit;
  std::string head;
  std::istringstream lines(original.substr(0, end));
  for (std::string line; std::getline(lines, line);) {
    const std::string key = line.substr(0, line.find(' ') + 1);
    if (key == "parent ") continue;
    if (key == "tree ") {
      for (const std::string& parent : parents) line += "\nparent " + parent;
    }
    if ((key == "author " || key == "committer ") && !settings_.name.empty())
      line = key + settings_.name + " <" + settings_.email + ">" + line.substr(line.rfind('>') + 1);
    head += line + "\n";
  }
  std::string message = "\n" + std::string(strip(original.substr(end))) + "\n" + trailer + commit + "\n";
  for (const std::string& person : settings_.co_authors) message += "Co-authored-by: " + person + "\n";
  if (settings_.sign_off) message += "Signed-off-by: " + settings_.name + " <" + settings_.email + ">\n";
  if (!settings_.signing_key.empty()) {
    EZ_ASSIGN(const std::string signed_text, signature(head + message));
    if (twins_.empty()) {
      EZ_ASSIGN(const std::string again, signature(head + message));
      if (again != signed_text)
        return Error(Code::KeyInvalid, "signing_key must be of the type Ed25519 or RSA");
    }
    head += "gpgsig";
    std::istringstream armour(signed_text);
    for (std::string line; std::getline(armour, line);) head += " " + line + "\n";
  }
  agents::GitCall write;
  write.arguments = {"hash-object", "-t", "commit", "-w", "--stdin"};
  write.input = head + message;
  return git_.text(write);
}

Result<std::string> PublishedCommits::signature(const std::string& text) const {
  const std::string program = agents::find_program("ssh-keygen", "/usr/local/bin:/usr/bin:/bin");
  if (program.empty()) return Error(Code::KeyInvalid, "signing commits needs ssh-keygen on the server");
  // ssh-keygen refuses the mode that a pod's volume gives a key. Older formats need FILE.pub beside them.
  std::string key = settings_.signing_key.value() + "\n";
  std::erase(key, '\r');
  EZ_ASSIGN(const UniqueFd copy, agents::memory_file("signing-key", key));
  ::fchmod(copy.get(), 0600);
  const bool stands_alone = key.find("BEGIN OPENSSH") != std::string::npos;
  agents::ProcessSpec spec;
  spec.argv = {program,
               "-Y",
               "sign",
               "-n",
               "git",
               "-f",
               stands_alone ? agents::spool_path(copy) : settings_.signing_key.path()};
  spec.input = text;
  spec.timeout = std::chrono::seconds(60);
  EZ_ASSIGN(const agents::ProcessOutcome outcome, agents::run_process(spec));
  if (outcome.succeeded()) return outcome.out;
  return Error(Code::KeyInvalid, "signing_key does not sign: " + outcome.err.substr(0, 600));
}

}  // namespace ez::teamwork
