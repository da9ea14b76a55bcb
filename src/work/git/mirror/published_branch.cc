#include "git/mirror/published_branch.h"

#include <unistd.h>

#include "base/json.h"
#include "base/sha256.h"
#include "git/mirror/bare.h"

namespace ez::agents {
namespace {

std::string published_note_name(const std::string& branch) {
  return "ez-published/" + sha256_hex(branch).substr(0, 24);
}

}  // namespace

PublishedBranch published_branch(const Git& git, const std::string& branch) {
  const auto note = parse_json(read_git_file(git, published_note_name(branch)));
  if (!note.ok()) return {};
  const auto text = [&](std::string_view key) { return std::string(note->string_or(key, "")); };
  if (!is_object_id(text("pushed")) || !is_object_id(text("own"))) return {};
  return {text("remote"),
          text("pushed"),
          text("own"),
          text("project"),
          note->int_or("number", 0),
          note->bool_or("retired", false),
          is_object_id(text("adopted")) ? text("adopted") : ""};
}

Status note_published(const Git& git, const std::string& branch, const PublishedBranch& note) {
  if (published_branch(git, branch) == note) return {};
  const Value fields(Value::Map{{"remote", note.remote},
                                {"pushed", note.pushed},
                                {"own", note.own},
                                {"project", note.project},
                                {"number", note.number},
                                {"retired", note.retired},
                                {"adopted", note.adopted}});
  return write_git_file(git, published_note_name(branch), to_json(fields));
}

void forget_published(const Git& git, const std::string& branch) {
  ::unlink((git.common_dir() + "/" + published_note_name(branch)).c_str());
}

Status retire_branch(const Git& git, const std::string& branch) {
  EZ_ASSIGN(const FileLock lock, lock_branches(git));
  PublishedBranch note = published_branch(git, branch);
  EZ_ASSIGN(const std::string where, git.checked_out_at(branch, lock));
  if (note.retired || !where.empty()) return {};
  EZ_ASSIGN(const std::string head, git.commit_of("refs/heads/" + branch));
  const std::string reason = "ez: its pull request has ended";
  if (!head.empty() && head != note.own) {
    const std::string aside = branch + "-until-" + std::to_string(note.number);
    EZ_TRY(git.move_branch(aside, head, "", reason, lock));
    EZ_ASSIGN(const std::string kept, git.commit_of("refs/heads/" + aside));
    if (kept != head)
      return Error(Code::RepositoryInvalid, "the branch " + aside + " is in the way", "Rename it.");
  }
  if (!head.empty()) EZ_TRY(git.move_branch(branch, "", head, reason, lock));
  note.retired = true;
  return note_published(git, branch, note);
}

Status adopt_remote_tip(const Git& git, const std::string& branch, const std::string& tip) {
  EZ_ASSIGN(const FileLock lock, lock_branches(git));
  PublishedBranch note = published_branch(git, branch);
  if (tip.empty() || (!note.retired && tip == (note.adopted.empty() ? note.pushed : note.adopted))) return {};
  EZ_ASSIGN(const std::string where, git.checked_out_at(branch, lock));
  EZ_ASSIGN(const std::string head, git.commit_of("refs/heads/" + branch));
  if (!where.empty() || (!head.empty() && head != note.own)) return {};
  EZ_TRY(git.move_branch(branch, tip, head, "ez: as it is published", lock));
  note.own = note.adopted = tip;
  note.retired = false;
  return note_published(git, branch, note);
}

}  // namespace ez::agents
