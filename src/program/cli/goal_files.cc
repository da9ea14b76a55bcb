#include "cli/goal_files.h"

#include <filesystem>

#include "base/tree_file.h"
#include "cli/repository.h"
#include "cli/saved_text.h"
#include "orchestration/goal/goal.h"

namespace ez::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxSearchedEntries = 10'000;

std::string path_in(const std::string& top, const fs::path& file) {
  std::error_code failed;
  return fs::weakly_canonical(file, failed).lexically_relative(top).string();
}

Status read_spec_file(GoalPlace& place, const fs::path& file) {
  EZ_ASSIGN(GivenText given, read_given("@" + fs::absolute(file).string(), planning::kMaxSpecBytes));
  place.files[path_in(place.top, file)] = std::move(given.text) + "\n";
  std::size_t bytes = 0;
  for (const auto& [path, text] : place.files) bytes += text.size();
  if (place.files.size() <= planning::kMaxSpecFiles && bytes <= planning::kMaxSpecBytes) return {};
  return Error(Code::PayloadTooLarge, "a specification has at most 200 files of 4 MiB together",
               "Name the folder of one feature.");
}

// One that the person has not named.
Status read_found_spec(GoalPlace& place, const fs::path& folder, const fs::path& file) {
  EZ_TRY(check_found_in(folder, file));
  std::error_code failed;
  return fs::is_regular_file(file, failed) ? read_spec_file(place, file) : Status();
}

// `deep`: its folders too, but for hidden ones.
Status read_spec_folder(GoalPlace& place, const fs::path& folder, bool deep) {
  std::error_code failed;
  std::size_t seen = 0;
  for (fs::recursive_directory_iterator at(folder, failed), end; !failed && at != end; at.increment(failed)) {
    if (++seen > kMaxSearchedEntries)
      return Error(Code::PayloadTooLarge, folder.string() + " has too many files",
                   "Name the folder of one feature.");
    if (!deep || at->path().filename().string().starts_with('.')) at.disable_recursion_pending();
    std::error_code unknown;
    if (at->path().extension() == ".md" && at->is_regular_file(unknown))
      EZ_TRY(read_found_spec(place, folder, at->path()));
  }
  return failed ? Status(Error(Code::IoFailed, folder.string() + ": " + failed.message())) : Status();
}

Status read_named_specs(GoalPlace& place, const fs::path& named) {
  std::error_code failed;
  if (fs::is_directory(named, failed)) {
    EZ_TRY(read_spec_folder(place, named, true));
    return place.files.empty() ? Error(Code::InvalidArgument, named.string() + " has no Markdown file")
                               : Status();
  }
  EZ_TRY(read_spec_file(place, named));
  const auto [path, text] = *place.files.begin();
  if (path == orchestration::goals::kRequirementsPath || !planning::is_specification(path, text)) return {};
  // At the top of a repository the other files are the project's.
  const fs::path folder = fs::absolute(named).parent_path();
  const std::string where = path_in(place.top, folder);
  return read_spec_folder(place, folder, where != "." && !where.ends_with(".."));
}

bool has_only_specs(const GoalPlace& place) {
  std::error_code failed;
  for (fs::recursive_directory_iterator at(place.top, failed), end; !failed && at != end;
       at.increment(failed)) {
    if (at->path().filename() == ".git") {
      at.disable_recursion_pending();
    } else if (!at->is_directory(failed) && !place.files.contains(path_in(place.top, at->path()))) {
      return false;
    }
  }
  return !failed;
}

}  // namespace

Result<GoalPlace> look_at_goal_place(const std::string& named) {
  GoalPlace place;
  std::error_code failed;
  const std::string repository = repository_of(".");
  place.top = repository.empty() ? fs::current_path(failed).string() : repository;
  if (!named.empty()) EZ_TRY(read_named_specs(place, named));
  const fs::path earlier = fs::path(place.top) / orchestration::goals::kRequirementsPath;
  EZ_TRY(read_found_spec(place, place.top, earlier));
  if (!repository.empty() && has_commit(repository)) return place;
  place.is_new = has_only_specs(place);
  if (!place.is_new) return no_commit_here(repository);
  return place;
}

}  // namespace ez::cli
