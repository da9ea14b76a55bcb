#include "git/workspace/linked_content.h"

#include <unistd.h>

#include <sstream>

#include "git/workspace/git_diff.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMinPointerBytes = 120;
constexpr std::size_t kMaxListingBytes = 512 << 20;

Result<std::string> ask_about_objects(const Git& git, const std::string& how, std::string ids) {
  if (ids.empty()) return ids;
  GitCall call;
  call.arguments = {"cat-file", "--buffer", how};
  call.input = std::move(ids);
  call.max_output_bytes = kMaxListingBytes;
  return git.text(call);
}

// `ids`: one a line.
Result<std::set<std::string>> pointers_among(const Git& git, std::string ids) {
  EZ_ASSIGN(const std::string sizes, ask_about_objects(git, "--batch-check", std::move(ids)));
  std::string small, id, type;
  std::size_t size = 0;
  for (std::istringstream in(sizes); in >> id >> type >> size;) {
    if (type == "blob" && size >= kMinPointerBytes && size <= kMaxPointerBytes) small += id + "\n";
  }
  EZ_ASSIGN(const std::string texts, ask_about_objects(git, "--batch", std::move(small)));
  std::set<std::string> found;
  for (std::istringstream in(texts); in >> id >> type >> size;) {
    std::string text(size, '\0');
    in.ignore().read(text.data(), static_cast<std::streamsize>(size));
    found.insert(large_file_id(text));
  }
  found.erase("");
  return found;
}

}  // namespace

bool keeps_large_files(const Git& git) { return ::access(large_files_folder(git).c_str(), F_OK) == 0; }

Result<LinkedContent> find_linked(const Git& git, const std::string& before, const std::string& after) {
  std::string from = before;
  if (from.empty()) {
    EZ_ASSIGN(from, git.text({"mktree"}));
  }
  EZ_ASSIGN(const std::vector<Change> changes, diff_trees(git, from, after));
  LinkedContent linked;
  std::string files, attributes;
  for (const Change& change : changes) {
    if (change.new_mode == kModuleMode) linked.modules[change.path] = change.new_blob;
    if (!is_file_mode(change.new_mode)) continue;
    (change.path.ends_with(".gitattributes") ? attributes : files) += change.new_blob + "\n";
  }
  // Most repositories have no large files, and do not pay for the search.
  if (!keeps_large_files(git)) {
    EZ_ASSIGN(const std::string said, ask_about_objects(git, "--batch", std::move(attributes)));
    if (said.find("filter=lfs") == std::string::npos) return linked;
    EZ_TRY(make_folders(large_files_folder(git)));
  }
  EZ_ASSIGN(linked.large, pointers_among(git, std::move(files)));
  return linked;
}

Result<std::set<std::string>> find_new_large(const Git& git, const std::vector<std::string>& revisions) {
  if (!keeps_large_files(git)) return std::set<std::string>();
  GitCall call;
  call.arguments = {"rev-list", "--objects", "--no-object-names"};
  call.arguments.insert(call.arguments.end(), revisions.begin(), revisions.end());
  call.max_output_bytes = kMaxListingBytes;
  EZ_ASSIGN(std::string ids, git.text(call));
  EZ_ASSIGN(std::set<std::string> found, pointers_among(git, std::move(ids)));
  std::erase_if(found, [&git](const std::string& id) { return !has_large_file(git, id); });
  return found;
}

}  // namespace ez::agents
