#include "teamwork/publishing/commits.h"

#include <sstream>

#include "base/ascii.h"
#include "git/mirror/mirrors.h"

namespace ez::teamwork {

Result<std::string> PublishedCommits::twin_of(const std::string& commit) {
  const bool plain = settings_.name.empty() && settings_.signing_key.empty() && settings_.co_authors.empty();
  if (plain || twins_.contains(commit)) return known_twin(commit);
  const std::string by_ez = "--committer=<" + std::string(agents::kGitEmail) + ">";
  EZ_ASSIGN(const std::string list,
            git_.text({"rev-list", "--topo-order", "--reverse", by_ez, commit, "^" + base_, "--"}));
  std::istringstream lines(list);
  for (std::string each; std::getline(lines, each);) {
    if (twins_.contains(each)) continue;
    EZ_ASSIGN(twins_[each], make_twin(each));
  }
  return known_twin(commit);
}

std::string PublishedCommits::known_twin(const std::string& commit) const {
  const auto known = twins_.find(commit);
  return known == twins_.end() ? commit : known->second;
}

Result<std::string> PublishedCommits::make_twin(const std::string& commit) const {
  EZ_ASSIGN(const std::string original, git_.text({"cat-file", "commit", commit}));
  const std::string trailer = std::string(agents::kTwinTrailer) + ": ";
  const auto end = original.find("\n\n");
  if (end == original.npos || original.find("\n" + trailer) != original.npos) return commit;
  std::string head;
  std::istringstream lines(original.substr(0, end));
  for (std::string line; std::getline(lines, line);) {
    const std::string key = line.substr(0, line.find(' ') + 1);
    if (key == "parent ") line = key + known_twin(line.substr(key.size()));
    if ((key == "author " || key == "committer ") && !settings_.name.empty())
      line = key + settings_.name + " <" + settings_.email + ">" + line.substr(line.rfind('>') + 1);
    head += line + "\n";
  }
  std::string message = "\n" + std::string(strip(original.substr(end))) + "\n" + trailer + commit + "\n";
  for (const std::string& person : settings_.co_authors) message += "Co-authored-by: " + person + "\n";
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
  agents::ProcessSpec spec;
  spec.argv = {program, "-Y", "sign", "-n", "git", "-f", settings_.signing_key};
  spec.input = text;
  spec.timeout = std::chrono::seconds(60);
  EZ_ASSIGN(const agents::ProcessOutcome outcome, agents::run_process(spec));
  if (outcome.succeeded()) return outcome.out;
  return Error(Code::KeyInvalid, "signing_key does not sign: " + outcome.err.substr(0, 600));
}

}  // namespace ez::teamwork
