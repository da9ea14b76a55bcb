#include "cli/examples.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "base/tree_file.h"
#include "config/text.h"

namespace ez::cli {

namespace fs = std::filesystem;

const std::vector<std::string_view>& example_names() {
  static const std::vector<std::string_view> names{"hello", "repository-checkup", "parallel-fix", "approval",
                                                   "waits", "rollback",           "nightly"};
  return names;
}

Result<std::string_view> example_source(std::string_view name) {
  const std::string path = std::string(name) + "/workflow.yaml";
  for (const EmbeddedFile& file : example_files()) {
    if (file.path == path) return file.bytes;
  }
  std::string names;
  for (const std::string_view one : example_names()) names += (names.empty() ? "" : ", ") + std::string(one);
  const std::string_view near = config::nearest(name, example_names());
  return Error(Code::InvalidArgument, "there is no example " + std::string(name),
               near.empty() ? "There are " + names + "." : "Did you mean " + std::string(near) + "?");
}

Status write_example(std::string_view name, const std::string& folder) {
  EZ_TRY(example_source(name));
  const std::string prefix = std::string(name) + "/";
  std::vector<std::pair<fs::path, const EmbeddedFile*>> files;
  for (const EmbeddedFile& file : example_files()) {
    if (!file.path.starts_with(prefix)) continue;
    EZ_TRY(resolve_in_tree(folder, std::string(file.path.substr(prefix.size()))));
    files.emplace_back(fs::path(folder) / file.path.substr(prefix.size()), &file);
    std::error_code failed;
    if (fs::exists(fs::symlink_status(files.back().first, failed)))
      return Error(Code::InvalidArgument,
                   files.back().first.string() + " is there already; nothing was written",
                   "Name another folder.");
  }
  for (const auto& [path, file] : files) {
    std::error_code failed;
    fs::create_directories(path.parent_path(), failed);
    std::ofstream out(path, std::ios::binary);
    out << file->bytes;
    out.close();
    if (failed || !out.good()) return Error(Code::IoFailed, "write " + path.string() + " failed");
    if (file->executable) fs::permissions(path, fs::perms::owner_exec, fs::perm_options::add, failed);
  }
  return {};
}

Result<std::shared_ptr<const agents::TemporaryFolder>> unpack_example(std::string_view name) {
  EZ_TRY(example_source(name));
  auto folder = std::make_shared<const agents::TemporaryFolder>("example");
  if (folder->path().empty()) return Error(Code::IoFailed, "a temporary folder could not be made");
  EZ_TRY(write_example(name, folder->path()));
  return folder;
}

}  // namespace ez::cli
