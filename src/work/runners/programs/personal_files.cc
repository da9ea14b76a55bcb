#include "runners/programs/personal_files.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "runners/instructions/import_syntax.h"
#include "sandbox/admission.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

class PersonalCopy {
 public:
  PersonalCopy(const personal::Setup& setup, const std::string& home) : setup_(setup), home_(home) {
    for (const std::string& key : setup.secrets) secrets_.add(key);
  }

  std::vector<std::string> copy_all() {
    for (const auto& [source, target] : setup_.paths) copy(source, target, "", 0);
    return std::move(left_out_);
  }

 private:
  using Path = std::filesystem::path;
  static constexpr std::size_t kMaxEntries = 4'000, kMaxBytes = 32 << 20, kMaxFileBytes = 4 << 20;
  static constexpr int kMaxDepth = 12;

  void leave(const Path& source, const std::string& why) {
    left_out_.push_back(personal::shown_path(setup_, source) + " (" + why + ")");
  }

  // People link whole skills and Markdown files from elsewhere. Any other link must stay in its skill, `top`.
  void copy(const Path& source, const Path& target, const std::string& top, int depth) {
    const std::string real = real_path_of(source);
    if (real.empty() || is_full_ || !seen_.insert(target).second) return;
    is_full_ = seen_.size() > kMaxEntries || bytes_ > kMaxBytes;
    if (is_full_) return leave(source, "and all later files: over the limit");
    if (depth > kMaxDepth) return leave(source, "too deep");
    if (depth > 1 && !is_in_folder(real, top) && !real.ends_with(".md"))
      return leave(source, "a link out of its folder");
    std::error_code failed;
    if (std::filesystem::is_regular_file(real, failed)) return copy_file(source, real, target, depth == 0);
    for (std::filesystem::directory_iterator entry(real, failed), end; !is_full_ && entry != end;
         entry.increment(failed)) {
      const std::string name = entry->path().filename();
      if (name[0] != '.' && name != "node_modules")
        copy(source / name, target / name, depth > 1 ? top : real, depth + 1);
    }
  }

  void copy_file(const Path& source, const std::string& real, const Path& target, bool has_imports) {
    const auto text = read_file(real, kMaxFileBytes);
    if (!text.ok()) return leave(source, "unreadable or too large");
    const auto has = [&](const std::string& part) { return text->find(part) != std::string::npos; };
    if (admit({LentKind::kInstructions, *text}, Recipient::kStranger, secrets_).outcome != Admitted::kWhole)
      return leave(source, "holds a key");
    const bool is_subagent =
        target.string().starts_with("." + personal::name_of(setup_.program) + "/agents/");
    if (is_subagent && (has("mcpServers") || has("mcp_servers") || has("model_providers")))
      return leave(source, "has servers of its own");
    const Path copied = home_ / target;
    if (passes_link(home_, target) || !make_folders(copied.parent_path()).ok() ||
        !write_file(copied, *text, ::access(real.c_str(), X_OK) == 0 ? 0755 : 0644).ok())
      return leave(source, "could not be copied");
    bytes_ += text->size();
    if (!has_imports || imports_ >= kMaxDepth) return;
    ++imports_;
    for (const std::string& word : import_words(*text))
      copy_import(word.substr(0, word.find_last_not_of(".,;:!?)") + 1), source, target);
    --imports_;
  }

  void copy_import(const std::string& word, const Path& importer, const Path& its_target) {
    const bool is_at_home = word.starts_with("~/");
    const Path source = is_at_home ? Path(setup_.home) / word.substr(2) : importer.parent_path() / word;
    const Path target =
        (is_at_home ? Path(word.substr(2)) : its_target.parent_path() / word).lexically_normal();
    if (std::error_code failed; !std::filesystem::is_regular_file(source, failed)) return;
    if (!word.ends_with(".md") || target.is_absolute() || *target.begin() == "..")
      return leave(source, "only Markdown is imported, by a relative path or ~/");
    copy(source, target, "", 0);
  }

  const personal::Setup& setup_;
  const std::string& home_;
  KnownSecrets secrets_ = *secrets_of_process();
  std::set<std::string> seen_;
  std::vector<std::string> left_out_;
  std::size_t bytes_ = 0;
  int imports_ = 0;  // how deep
  bool is_full_ = false;
};

}  // namespace

std::vector<std::string> copy_personal_files(const personal::Setup& setup, const std::string& home) {
  return PersonalCopy(setup, home).copy_all();
}

}  // namespace ez::agents
