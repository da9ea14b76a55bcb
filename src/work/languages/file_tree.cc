#include "languages/file_tree.h"
#include <algorithm>
#include <map>
#include "base/re2_text.h"
#include "languages/manifests.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxKeptBytes = 32 << 20;
// Projects in these are not what the repository's own tests need.
constexpr std::string_view kSideFolders[] = {
    "bench",    "benches",      "benchmark",   "benchmarks", "demo",      "demos",
    "doc",      "docs",         "example",     "examples",   "external",  "fixtures",
    "fuzz",     "node_modules", "sample",      "samples",    "templates", "test",
    "testdata", "tests",        "third_party", "vendor",     "website",   "playground"};

}  // namespace

struct FileTree::Shared {
  std::vector<std::string> paths;
  Reader read;
  std::map<std::string, std::string> texts{};
  std::size_t kept_bytes = 0;
  // The last search, which the tasks of a workspace repeat.
  std::string question{};
  std::vector<std::string> answer{};
};

FileTree::FileTree(std::vector<std::string> paths, Reader read)
    : shared_(std::make_shared<Shared>(Shared{std::move(paths), std::move(read)})) {
  std::ranges::sort(shared_->paths);
}

FileTree FileTree::in(std::string_view folder) const {
  FileTree part = *this;
  part.prefix_ += folder;
  return part;
}

FileTree FileTree::with_file(const std::string& path, const std::string& text) const {
  std::vector<std::string> paths = shared_->paths;
  if (!has(path)) paths.push_back(path);
  return FileTree(std::move(paths), [all = *this, path, text](const std::string& name) {
    return name == path ? text : all.text(name);
  });
}

FileTree FileTree::read_by(Reader read) const { return FileTree(shared_->paths, std::move(read)); }

std::vector<std::string> FileTree::files(std::string_view begin, std::string_view end) const {
  const std::vector<std::string>& paths = shared_->paths;
  const std::string question = prefix_ + "/" + std::string(begin) + "/" + std::string(end);
  if (question == shared_->question) return shared_->answer;
  std::vector<std::string> found;
  for (auto at = std::ranges::lower_bound(paths, prefix_); at != paths.end() && at->starts_with(prefix_);
       ++at) {
    if (!at->ends_with(end)) continue;
    const std::string_view name = file_name(*at);
    if (!name.empty() && name.starts_with(begin) && name.ends_with(end))
      found.push_back(at->substr(prefix_.size()));
  }
  if (begin.empty()) return found;
  shared_->question = question;
  return shared_->answer = std::move(found);
}

bool FileTree::has(std::string_view path) const {
  const std::string whole = prefix_ + std::string(path);
  const auto at = std::ranges::lower_bound(shared_->paths, whole);
  return !path.empty() && at != shared_->paths.end() &&
         (path.ends_with('/') ? at->starts_with(whole) : *at == whole);
}

std::string FileTree::first(std::string_view paths) const {
  for (const std::string_view path : words_of(paths, " ")) {
    if (has(path)) return std::string(path);
  }
  return "";
}

std::string FileTree::text(std::string_view path) const {
  if (!has(path)) return "";
  if (shared_->kept_bytes >= kMaxKeptBytes) {
    shared_->texts.clear();
    shared_->kept_bytes = 0;
  }
  const auto [kept, is_new] = shared_->texts.try_emplace(prefix_ + std::string(path));
  if (is_new) {
    kept->second = shared_->read(kept->first);
    shared_->kept_bytes += kept->second.size();
  }
  return kept->second;
}

bool FileTree::says(std::string_view path, std::string_view pattern) const {
  return has(path) && has_match(text(path), pattern);
}

Value FileTree::document(std::string_view path) const { return parse_manifest(path, text(path)); }

bool is_side_folder(std::string_view folder) {
  for (std::size_t end = folder.find('/'); end != std::string_view::npos; end = folder.find('/')) {
    if (folder[0] == '.' || std::ranges::count(kSideFolders, folder.substr(0, end)) > 0) return true;
    folder.remove_prefix(end + 1);
  }
  return false;
}

bool is_project_folder(std::string_view folder) {
  return !is_side_folder(folder) &&
         std::ranges::none_of(folder, [](unsigned char c) { return c == '\'' || c == '\\' || c < ' '; });
}

bool is_plain_path(std::string_view path) {
  static const RE2 plain(R"(\w[\w./-]*)");
  return RE2::FullMatch(re2_text(path), plain);
}

}  // namespace ez::languages
