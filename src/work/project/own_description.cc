#include "project/own_description.h"

#include <algorithm>

#include "base/json.h"
#include "base/sha256.h"
#include "base/split.h"
#include "base/value_members.h"
#include "languages/python/sessions.h"
#include "project/commit_tree.h"
#include "project/description.h"
#include "sandbox/files.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxOwnDescriptionBytes = 4 << 20;

std::string own_description_path(const agents::Git& git) { return git.common_dir() + "/ez/description.json"; }

}  // namespace

OwnDescription OwnDescription::of(const agents::Git& git) {
  const Result<std::string> text = agents::read_file(own_description_path(git), kMaxOwnDescriptionBytes);
  const Value stored = text.ok() ? parsed_or_null(*text) : Value();
  return {std::string(stored.string_or("text", "")), texts_at(stored, "replaces"),
          texts_at(stored, "left_to_ci"), std::string(stored.string_or("confirmed_guess", "")),
          git.top().empty() ? "" : languages::python::made_tox_environments(git.top())};
}

std::string OwnDescription::stamp() const {
  return to_json(Value::Map{{"text", text},
                            {"confirmed_guess", confirmed_guess},
                            {"replaces", Value::List(replaces.begin(), replaces.end())},
                            {"left_to_ci", Value::List(left_to_ci.begin(), left_to_ci.end())}});
}

Status OwnDescription::save(const agents::Git& git) const {
  EZ_TRY(agents::make_folders(git.common_dir() + "/ez"));
  return agents::write_file(own_description_path(git), stamp() + "\n");
}

void OwnDescription::accept(const agents::Git& git, std::string file) {
  text = std::move(file);
  replaces.clear();
  const std::string path(orchestration::kEnvironmentFile);
  agents::GitCall call;
  call.git_dir = git.own_dir();
  call.arguments = {"rev-list", "--max-count=50", "HEAD", "--", path};
  const Result<std::string> commits = git.text(call);
  for (const std::string& commit : split_ended(commits.ok() ? *commits : "", '\n'))
    replaces.push_back(sha256_hex(text_in_commit(git, commit, path)));
}

std::string OwnDescription::file_for(const std::string& committed) const {
  const bool is_replaced =
      !text.empty() && (committed.empty() || std::ranges::count(replaces, sha256_hex(committed)) > 0);
  const std::string& file = is_replaced ? text : committed;
  if (left_to_ci.empty()) return file;
  Result<Value> document = orchestration::environment_document(file);
  if (!document.ok() || !document->is_map()) return file;
  Value not_run = member_at(*document, "not_run");
  for (const std::string& words : left_to_ci) not_run.set(words, kLeftToCi);
  document->set("not_run", std::move(not_run));
  return to_json(*document) + "\n";
}

FileTree OwnDescription::applied_to(const FileTree& committed) const {
  FileTree tree = tox_environments.empty()
                      ? committed
                      : committed.with_file(languages::python::kMadeToxEnvironments, tox_environments);
  if (text.empty() && left_to_ci.empty()) return tree;
  return tree.with_file(std::string(orchestration::kEnvironmentFile),
                        file_for(tree.text(orchestration::kEnvironmentFile)));
}

Result<FileTree> described_tree(const agents::Git& git, const std::string& commit) {
  EZ_ASSIGN(const FileTree tree, commit_tree(git, commit));
  return OwnDescription::of(git).applied_to(tree);
}

Result<std::string> description_file_at(const agents::Git& git, const std::string& commit) {
  EZ_ASSIGN(const std::string committed, environment_file_at(git, commit));
  return OwnDescription::of(git).file_for(committed);
}

}  // namespace ez::project
