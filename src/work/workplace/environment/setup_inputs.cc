#include "workplace/environment/setup_inputs.h"

#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <cstring>
#include <filesystem>
#include <iterator>
#include <tuple>

#include "environments/read_watch.h"
#include "languages/ecosystem.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxInputsRecord = 256ULL << 20;
constexpr std::size_t kMaxInputsText = 8ULL << 20;
constexpr std::size_t kMaxTextOfFile = 1ULL << 20;
constexpr std::size_t kShrunkText = 64ULL << 10;
constexpr std::size_t kMaxSearchedNames = 2'000;  // in the text, for one comparison
constexpr const char* kInputsRecord = "/inputs";  // entries of a letter and a path, each ended by NUL
constexpr const char* kInputsText = "/inputs-text";

std::string folder_of_path(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  return slash == std::string::npos ? std::string() : path.substr(0, slash);
}

std::string_view last_part(std::string_view path) { return path.substr(path.rfind('/') + 1); }

bool continues_name(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '@';
}

bool has_any_below(const std::set<std::string>& paths, const std::string& folder) {
  const auto first = paths.lower_bound(folder + "/");
  return paths.contains(folder) || (first != paths.end() && first->starts_with(folder + "/"));
}

// Small files come first: scripts and manifests name what is looked up, lock files and archives hardly do.
void append_contents(std::string& text, const std::string& tree, const std::set<std::string>& files) {
  std::vector<std::pair<off_t, std::string>> by_size;
  for (const std::string& path : files) {
    struct stat info {};
    if (::lstat((tree + "/" + path).c_str(), &info) == 0) by_size.emplace_back(info.st_size, path);
  }
  std::sort(by_size.begin(), by_size.end());
  for (const auto& [size, path] : by_size) {
    if (text.size() >= kMaxInputsText || size > static_cast<off_t>(kMaxTextOfFile)) return;
    const auto file = open_beneath(tree, path);
    if (!file.ok()) continue;
    auto bytes = read_all(file->get(), kMaxTextOfFile);
    if (!bytes.ok() || bytes->find('\0') != std::string::npos) continue;
    for (const languages::Ecosystem& one : languages::all_ecosystems()) {
      if (one.installer_text != nullptr) *bytes = one.installer_text(last_part(path), std::move(*bytes));
    }
    text += *bytes + "\n";
  }
}

std::set<std::string> names_in_folder(const std::string& folder) {
  std::set<std::string> names;
  std::error_code failed;
  for (std::filesystem::directory_iterator it(folder, failed), end; !failed && it != end;
       it.increment(failed))
    names.insert(it->path().filename().string());
  names.erase(".git");
  return names;
}

}  // namespace

SetupInputs SetupInputs::observed(const environments::Reads& reads, const std::string& tree,
                                  const std::string& scripts, bool complete) {
  SetupInputs inputs;
  inputs.complete_ = complete;
  inputs.files_ = reads.files;
  inputs.listed_ = reads.listed;
  std::set<std::string_view> names;
  for (const std::string& path : reads.files) {
    inputs.entered_.insert(folder_of_path(path));
    names.insert(last_part(path));
  }
  for (const auto& [path, target] : reads.links) {
    inputs.links_.insert(path);
    names.insert(target);
  }
  std::string& text = inputs.text_.emplace(scripts + "\n");
  for (const std::string_view name : names) text.append(name).push_back('\n');
  append_contents(text, tree, reads.files);
  text.resize(std::min(text.size(), kMaxInputsText));
  for (const std::string& folder : reads.folders) {
    const std::string parent = folder_of_path(folder);
    if (folder.empty() || has_any_below(inputs.entered_, folder) || has_any_below(inputs.listed_, folder) ||
        inputs.listed_.contains(parent) ||
        (inputs.reachable_.contains(parent) && inputs.mentions(last_part(folder))))
      inputs.reachable_.insert(folder);
  }
  return inputs;
}

Status SetupInputs::save(const std::string& folder) const {
  std::string record;
  const auto add = [&record](char letter, const std::set<std::string>& paths) {
    for (const std::string& path : paths) record.append(1, letter).append(path).push_back('\0');
  };
  add('f', files_);
  add('s', links_);
  add('l', listed_);
  add('r', reachable_);
  add(complete_ ? 'C' : 'I', {""});  // the last entry
  EZ_TRY(write_file(folder + kInputsText, text_.value_or("")));
  return write_file(folder + kInputsRecord, record);
}

std::optional<SetupInputs> SetupInputs::load(const std::string& folder) {
  const auto record = read_file(folder + kInputsRecord, kMaxInputsRecord);
  if (!record.ok()) return std::nullopt;
  const std::vector<std::string> entries = split_zero(*record);
  if (entries.empty() || (entries.back() != "C" && entries.back() != "I")) return std::nullopt;
  SetupInputs inputs;
  inputs.folder_ = folder;
  inputs.complete_ = entries.back() == "C";
  for (const std::string& entry : entries) {
    if (entry.empty()) return std::nullopt;
    const std::string path = entry.substr(1);
    if (entry[0] == 'f') {
      inputs.files_.insert(inputs.files_.end(), path);
      inputs.entered_.insert(folder_of_path(path));
    }
    if (entry[0] == 's') inputs.links_.insert(path);
    if (entry[0] == 'l') inputs.listed_.insert(path);
    if (entry[0] == 'r') inputs.reachable_.insert(path);
  }
  return inputs;
}

bool SetupInputs::listed_folder_of(const std::string& path) const {
  return listed_.contains(folder_of_path(path));
}

void SetupInputs::add(const SetupInputs& earlier) {
  complete_ = complete_ && earlier.complete_;
  for (const auto paths :
       {&SetupInputs::files_, &SetupInputs::listed_, &SetupInputs::entered_, &SetupInputs::reachable_})
    (this->*paths).insert((earlier.*paths).begin(), (earlier.*paths).end());
}

void SetupInputs::shrink() {
  if (text_) text_ = text_->substr(0, kShrunkText);
}

// As a name of its own: "src" is in "./src/a.js", and not in "resrc" or "src.js".
bool SetupInputs::mentions(std::string_view name) const {
  if (!text_) {
    auto stored = read_file(folder_ + kInputsText, kMaxInputsText);
    if (!stored.ok()) return true;
    text_ = std::move(*stored);
  }
  if (name.empty()) return false;
  const std::string& text = *text_;
  for (std::size_t from = 0; from < text.size();) {
    const void* found = ::memmem(text.data() + from, text.size() - from, name.data(), name.size());
    if (found == nullptr) break;
    const auto at = static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
    std::size_t after = at + name.size();
    if (after + 1 < text.size() && text[after] == '.') ++after;
    if ((at == 0 || !continues_name(text[at - 1])) && (after == text.size() || !continues_name(text[after])))
      return true;
    from = at + 1;
  }
  return false;
}

// Of a name that has appeared, vanished or changed its kind.
EnvironmentFit SetupInputs::fit_of_entry(const std::string& path) const {
  const std::string folder = folder_of_path(path);
  if (listed_.contains(folder)) return EnvironmentFit::kStale;
  if (!reachable_.contains(folder)) return EnvironmentFit::kHolds;
  const std::string_view name = last_part(path);
  if (mentions(name)) return EnvironmentFit::kStale;
  // Tools look for their settings beside their manifest, and programs add an extension to a name.
  const bool likely = entered_.contains(folder) || mentions(name.substr(0, name.rfind('.')));
  return likely ? EnvironmentFit::kUncertain : EnvironmentFit::kHolds;
}

EnvironmentFit SetupInputs::fit_of(const Change& change) const {
  const std::string& path = change.path;
  if (files_.contains(path) || links_.contains(path)) return EnvironmentFit::kStale;
  if (change.old_mode == kModuleMode && (has_any_below(entered_, path) || has_any_below(listed_, path)))
    return EnvironmentFit::kStale;
  const EnvironmentFit fit = change.old_mode == change.new_mode ? EnvironmentFit::kHolds : fit_of_entry(path);
  // Git reads these files for the setup: they decide what it is given, and what is kept of its result.
  const bool of_git = last_part(path) == ".gitignore" || last_part(path) == ".gitattributes";
  const bool unseen = !complete_ || (of_git && !files_.empty()) ||
                      (change.old_mode == kModuleMode && reachable_.contains(path));
  return unseen ? std::max(fit, EnvironmentFit::kUncertain) : fit;
}

FitVerdict SetupInputs::fit(const Git& git, const std::string& before, const std::string& after,
                            const std::vector<std::string>& cached) const {
  const auto changes = diff_trees(git, before, after, true);
  if (!changes.ok()) return {EnvironmentFit::kStale, ""};
  FitVerdict verdict;
  std::size_t searched = 0;
  for (const Change& change : *changes) {
    if (change.old_mode == kFolderMode && change.new_mode == kFolderMode) continue;
    const auto is_cached = [&](const std::string& path) {
      return path == "." || is_in_folder(change.path, path);
    };
    EnvironmentFit fit = EnvironmentFit::kUncertain;
    if (std::none_of(cached.begin(), cached.end(), is_cached)) {
      if (change.old_mode != change.new_mode && reachable_.contains(folder_of_path(change.path))) ++searched;
      fit = searched > kMaxSearchedNames ? EnvironmentFit::kStale : fit_of(change);
    }
    if (fit > verdict.fit) verdict = {fit, change.path};
    if (fit == EnvironmentFit::kStale) break;
  }
  return verdict;
}

bool SetupInputs::may_be_stale(const std::string& tree, const std::string& prepared,
                               const std::string& stamp) const {
  struct stat since {};
  if (::lstat(stamp.c_str(), &since) != 0) return true;
  const auto touched = [&](const std::string& path) {
    struct stat info {};
    return ::lstat((tree + "/" + path).c_str(), &info) != 0 ||
           std::tie(info.st_ctim.tv_sec, info.st_ctim.tv_nsec) >=
               std::tie(since.st_ctim.tv_sec, since.st_ctim.tv_nsec);
  };
  if (std::any_of(files_.begin(), files_.end(), touched) ||
      std::any_of(links_.begin(), links_.end(), touched))
    return true;
  std::size_t searched = 0;
  for (const std::string& folder : reachable_) {
    if (!touched(folder)) continue;
    // Another folder may have been moved into its place, whose files keep their times.
    if (!folder.empty() && has_any_below(entered_, folder)) return true;
    const std::set<std::string> now = names_in_folder(tree + "/" + folder);
    const std::set<std::string> before = names_in_folder(prepared + "/" + folder);
    std::vector<std::string> names;
    std::set_symmetric_difference(now.begin(), now.end(), before.begin(), before.end(),
                                  std::back_inserter(names));
    for (const std::string& name : names) {
      if (++searched > kMaxSearchedNames ||
          fit_of_entry(folder.empty() ? name : folder + "/" + name) == EnvironmentFit::kStale)
        return true;
    }
  }
  return false;
}

}  // namespace ez::agents
