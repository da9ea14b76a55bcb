// Whether the node_modules of a checkout are those that a tree asks for.
#include <algorithm>
#include <set>
#include "base/json.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/javascript/parts.h"
#include "languages/text.h"
#include "languages/version_range.h"

namespace ez::languages::javascript {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxInstalledPackages = 50'000;
constexpr std::size_t kMaxInstalledFiles = 1'000'000;
constexpr std::chrono::seconds kWritesAfterInstall{5};
constexpr std::chrono::seconds kScriptsAfterInstall{300};
constexpr std::string_view kNodeLocks =
    "pnpm-lock.yaml yarn.lock package-lock.json npm-shrinkwrap.json bun.lock bun.lockb";

Value large_json(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  Result<Value> parsed = parse_json(text, {.max_bytes = text.size() + 1, .max_values = 4'000'000});
  return parsed.ok() ? std::move(*parsed) : Value();
}

std::string folder_of_manifest(const std::string& path) { return path.substr(0, path.rfind('/') + 1); }

struct NodePackage {
  Value manifest;
  bool is_of_checkout = false;  // a link to one of its folders

  [[nodiscard]] std::string version() const { return std::string(manifest.string_or("version", "")); }
};

class NodeComparison {
 public:
  NodeComparison(const Checkout& checkout, const ComparedTrees& trees)
      : checkout_(checkout), tree_(trees.tree), base_(trees.base), lock_(tree_.first(kNodeLocks)) {}

  PackageMatch compare() {
    const std::vector<std::string> members = workspace_folders(tree_);
    for (const std::string& member : members) list_packages(member + "node_modules/");
    if (tree_.has("binding.gyp")) say(PackageFit::kMisleading, "the project has an addon to compile");
    for (const std::string& member : members) compare_manifest(member);
    compare_sources();
    if (lock_.empty()) {
      find_undeclared(members);
    } else if (lock_ == "pnpm-lock.yaml") {
      const std::string installed = text_of_file(checkout_.path("node_modules/.pnpm/lock.yaml"));
      if (!tree_.text(lock_).ends_with(installed) || installed.empty())
        differ("another " + lock_ + " was used");
    } else if (lock_.ends_with(".json")) {
      compare_npm_lock(members);
    } else {
      compare_versions(members);
    }
    return match_;
  }

 private:
  void say(PackageFit fit, const std::string& why) {
    if (fit > match_.fit) match_ = {fit, why};
  }
  void differ(const std::string& why) { say(PackageFit::kDiffers, why); }

  static std::string name_in(const std::string& path) {
    constexpr std::string_view kFolder = "node_modules/";
    return path.substr(path.rfind(kFolder) + kFolder.size());
  }

  void list_packages(const std::string& folder) {
    std::error_code failed;
    for (fs::directory_iterator at(checkout_.path(folder), failed), end; !failed && at != end;
         at.increment(failed)) {
      const std::string name = at->path().filename(), path = folder + name;
      if (installed_.size() >= kMaxInstalledPackages) return differ("there are too many packages");
      if (name.starts_with('@')) list_packages(path + "/");
      if (name.starts_with('@') || name.starts_with('.')) continue;
      NodePackage package{large_json(text_of_file(at->path() / "package.json"))};
      std::error_code no_link;
      const fs::path target = fs::read_symlink(at->path(), no_link);
      if (no_link && package.manifest.is_null()) continue;
      if (no_link) {
        list_packages(path + "/node_modules/");
      } else {
        const fs::path reached = (at->path().parent_path() / target).lexically_normal();
        if (target.is_absolute() || !lies_within(reached, checkout_.top))
          say(PackageFit::kMisleading, name_in(path) + " is a link to another folder");
        package.is_of_checkout =
            !contains(reached.lexically_relative(checkout_.top).string(), "node_modules/");
      }
      installed_.emplace(path, std::move(package));
    }
  }

  // As Node.js finds it from that folder. Empty: it does not.
  [[nodiscard]] std::string resolve(std::string folder, const std::string& name) const {
    while (!installed_.contains(folder + "node_modules/" + name)) {
      if (folder.empty()) return "";
      folder.pop_back();
      folder = folder_of_manifest(folder);
    }
    return folder + "node_modules/" + name;
  }

  void compare_manifest(const std::string& member) {
    const Value manifest = tree_.document(member + "package.json");
    const Value own = parse_manifest("package.json", checkout_.text(member + "package.json"));
    if (manifest.is_null()) differ(member + "package.json cannot be read");
    const char* const replacing = "overrides resolutions pnpm.overrides pnpm.patchedDependencies";
    if (settings_text(manifest, replacing) != settings_text(own, replacing))
      differ("other overrides were used");
    for (const char* list : {"dependencies", "devDependencies"}) {
      for (const auto& [name, written] : entries_at(manifest, list)) {
        const std::string path = resolve(member, name), range = scalar_text(written);
        if (path.empty()) {
          differ(name + " is not installed");
          continue;
        }
        const NodePackage& package = installed_.at(path);
        if (has_match(range, R"(\A(file:|link:|workspace:|portal:|\.{1,2}/))") && !package.is_of_checkout)
          say(PackageFit::kMisleading, name + " is installed as a copy");
        const bool is_as_installed = member_at(member_at(own, list), name) == written;
        if (!package.is_of_checkout && !is_in_range(package.version(), range).value_or(is_as_installed))
          differ(name + " is " + package.version() + ", not " + range);
        // The installer refuses a lock file that does not follow the manifest.
        if (!lock_.empty() && tree_.text(lock_) == base_.text(lock_) &&
            member_at(member_at(base_.document(member + "package.json"), list), name) != written)
          differ(lock_ + " does not follow the change of " + name);
      }
    }
  }

  // Files from which installers make a part of the packages.
  void compare_sources() {
    for (const std::string& path : tree_.files()) {
      const bool is_source = path.ends_with(".prisma") || ("/" + path).find("/patches/") != std::string::npos;
      if (is_source && tree_.text(path) != checkout_.text(path)) differ("another " + path + " was used");
    }
    for (const fs::path& patch : entries_of_folder(checkout_.path("patches"))) {
      if (patch.extension() == ".patch" && !tree_.has("patches/" + patch.filename().string()))
        differ(patch.filename().string() + " was applied");
    }
  }

  void find_undeclared(const std::vector<std::string>& members) {
    std::set<std::string> reached;
    std::vector<std::pair<std::string, Value>> open;
    for (const std::string& member : members)
      open.emplace_back(member, tree_.document(member + "package.json"));
    for (std::size_t i = 0; i < open.size(); ++i) {
      const auto [folder, manifest] = open[i];
      for (const std::string_view list :
           {"dependencies", "optionalDependencies", "peerDependencies", "devDependencies"}) {
        if (list == "devDependencies" && i >= members.size()) continue;
        for (const auto& entry : entries_at(manifest, list)) {
          const std::string path = resolve(folder, entry.first);
          if (!path.empty() && reached.insert(path).second)
            open.emplace_back(path + "/", installed_.at(path).manifest);
        }
      }
    }
    // pnpm keeps what packages need out of sight, except for a few plugins.
    if (is_present(checkout_.path("node_modules/.pnpm"))) return;
    for (const auto& [path, package] : installed_) {
      if (!reached.contains(path) && !package.is_of_checkout && path == "node_modules/" + name_in(path))
        differ(name_in(path) + " is installed, but not declared");
    }
  }

  // The first format of the lock file nests its entries.
  static void flatten(const Value& parent, const std::string& folder, Value::Map& out) {
    for (const auto& [name, entry] : entries_at(parent, "dependencies")) {
      out.emplace_back(folder + "node_modules/" + name, entry);
      flatten(entry, folder + "node_modules/" + name + "/", out);
    }
  }

  // npm rearranges the packages of an old lock file, and adds peers to them.
  void compare_npm_lock(const std::vector<std::string>& members) {
    const Value lock = large_json(tree_.text(lock_));
    const Value record = large_json(text_of_file(checkout_.path("node_modules/.package-lock.json")));
    if (!lock.is_map()) return differ(lock_ + " cannot be read");
    Value::Map entries = entries_at(lock, "packages");
    const bool is_old = entries.empty();
    if (is_old) flatten(lock, "", entries);
    std::set<std::string> locked, versions;
    for (const auto& [path, package] : installed_) versions.insert(name_in(path) + "@" + package.version());
    for (const auto& [path, entry] : entries) {
      if (!contains(path, "node_modules/")) continue;
      locked.insert(path);
      const std::string wanted(entry.string_or("version", ""));
      const bool may_lack = entry.bool_or("optional", false) || entry.bool_or("devOptional", false) ||
                            entry.bool_or("extraneous", false) || entry.bool_or("bundled", false);
      const auto found = installed_.find(path);
      if (is_old && versions.contains(name_in(path) + "@" + wanted)) continue;
      if (found == installed_.end()) {
        if (!may_lack) differ(name_in(path) + " is not installed");
        continue;
      }
      if (entry.bool_or("link", false) != found->second.is_of_checkout && !is_old)
        say(PackageFit::kMisleading, name_in(path) + " is installed in another way");
      if (found->second.is_of_checkout) continue;
      const Value& recorded = member_at(member_at(record, "packages"), path);
      const char* const identity =
          entry.string_or("resolved", "").starts_with("git") ? "resolved" : "integrity";
      const auto then = recorded.string_or(identity, ""), now = entry.string_or(identity, "");
      const bool is_other = !then.empty() && then.substr(0, 4) == now.substr(0, 4) && then != now;
      if (found->second.version() != wanted || is_other)
        differ(name_in(path) + " is " + (is_other ? "another " : "") + found->second.version() + ", not " +
               wanted);
    }
    if (is_old) return find_undeclared(members);
    for (const auto& one : installed_) {
      if (!locked.contains(one.first) && one.first == "node_modules/" + name_in(one.first))
        differ(name_in(one.first) + " is not in " + lock_);
    }
  }

  // Yarn 1 also locks what only optional packages of other systems need. Those are the entries for whose
  // ranges no installed package asks. Returns them as NAME@VERSION.
  [[nodiscard]] std::set<std::string> unasked_entries(const std::string& lock,
                                                      const std::vector<std::string>& members) const {
    static const RE2 kEntry(R"re((?m)^("?(@?[^@\s"]+)@[^\n]*):\n  version "([^"]+))re");
    static const RE2 kRange(R"re("?([^",\s][^",]*))re");
    std::set<std::string> asked, unasked, needed;
    const auto add = [&](const Value& manifest, const char* list) {
      for (const auto& [name, range] : entries_at(manifest, list))
        asked.insert(name + "@" + scalar_text(range));
    };
    for (const auto& one : installed_) add(one.second.manifest, "dependencies");
    for (const std::string& member : members) {
      for (const char* list : {"dependencies", "devDependencies"})
        add(tree_.document(member + "package.json"), list);
    }
    re2::StringPiece rest(lock);
    for (std::string ranges, name, version; RE2::FindAndConsume(&rest, kEntry, &ranges, &name, &version);) {
      unasked.insert(name + "@" + version);
      re2::StringPiece others(ranges);
      for (std::string range; RE2::FindAndConsume(&others, kRange, &range);) {
        if (asked.contains(range)) needed.insert(name + "@" + version);
      }
    }
    std::erase_if(unasked, [&](const std::string& entry) { return needed.contains(entry); });
    return unasked;
  }

  // Yarn and Bun do not say where a package goes.
  void compare_versions(const std::vector<std::string>& members) {
    static const RE2 kOfYarn(R"re((?m)^"?(@?[^@\s"]+)@[^\n]*\n  version:? "?([^"\s]+))re");
    static const RE2 kOfBun(R"re(\["(@?[^@\s"]+)@([^"]+)")re");
    const std::string text = tree_.text(lock_);
    std::map<std::string, std::set<std::string>> locked, present;
    re2::StringPiece rest(text);
    for (std::string name, version;
         RE2::FindAndConsume(&rest, lock_ == "yarn.lock" ? kOfYarn : kOfBun, &name, &version);)
      locked[name].insert(version);
    for (const auto& [path, package] : installed_) {
      const std::string name = name_in(path);
      if (package.is_of_checkout) continue;
      present[name].insert(package.version());
      // A package may bring others along.
      if (path == "node_modules/" + name && !locked[name].contains(package.version()))
        differ(name + " " + package.version() + " is not in " + lock_);
    }
    const std::set<std::string> may_lack = unasked_entries(text, members);
    for (const auto& [name, versions] : present) {
      for (const std::string& version : locked[name]) {
        if (!versions.contains(version) && !may_lack.contains(name + "@" + version))
          differ("a version of " + name + " is not installed");
      }
    }
    if (has_match(text, R"(git\+|codeload\.|github:)") && text != checkout_.text(lock_))
      differ("another " + lock_ + " was used");
  }

  const Checkout& checkout_;
  const FileTree& tree_;
  const FileTree& base_;
  const std::string lock_;
  std::map<std::string, NodePackage> installed_;  // by their paths
  PackageMatch match_;
};

// A file of a package that was written well after the installer's record; empty: none.
// Entries with a dot are the installer's own, or caches. A project's scripts may patch packages for a while.
std::string edited_package_file(const fs::path& folder, bool has_scripts) {
  std::error_code failed;
  fs::file_time_type installed = fs::file_time_type::min();
  for (const char* record : {".package-lock.json", ".modules.yaml", ".yarn-integrity", ".yarn-state.yml"})
    installed = std::max(installed, fs::last_write_time(folder / record, failed));
  if (installed == fs::file_time_type::min()) return "";
  installed += has_scripts ? kScriptsAfterInstall : kWritesAfterInstall;
  std::size_t seen = 0;
  for (fs::recursive_directory_iterator at(folder, fs::directory_options::skip_permission_denied, failed),
       end;
       !failed && at != end && ++seen <= kMaxInstalledFiles; at.increment(failed)) {
    const std::string name = at->path().filename();
    std::error_code gone;
    if (name.starts_with('.') && name != ".pnpm") {
      at.disable_recursion_pending();
    } else if (!at->is_symlink(gone) && at->is_regular_file(gone) && at->last_write_time(gone) > installed) {
      return at->path().lexically_relative(folder.parent_path());
    }
  }
  return "";
}

std::optional<InstalledPackages> find_node_modules(const Checkout& checkout, const ComparedTrees& trees,
                                                   const std::string& /*target*/) {
  InstalledPackages out;
  for (const std::string& member : workspace_folders(trees.tree)) {
    const std::string name = member + "node_modules";
    const fs::path folder = checkout.path(name);
    const bool is_there = real_path_of(folder) == folder.lexically_normal() && !trees.tree.has(name + "/");
    if (!is_there && member.empty()) return std::nullopt;
    if (!is_there) continue;
    out.folders.push_back({folder, checkout.folder + name});
    if (out.edited.empty()) {
      const Value scripts = member_at(trees.tree.document("package.json"), "scripts");
      out.edited =
          edited_package_file(folder, has_setting(scripts, "postinstall") || has_setting(scripts, "prepare"));
      out.stamp += out.edited;
    }
    out.stamp += stamp_of_paths({folder, folder / ".package-lock.json", folder / ".pnpm/lock.yaml",
                                 folder / ".yarn-integrity", folder / ".yarn-state.yml"});
  }
  return out;
}

}  // namespace

std::vector<std::string> workspace_folders(const FileTree& folder) {
  std::vector<std::string> folders = {""};
  if (!folder.has("pnpm-workspace.yaml") && !has_setting(folder.document("package.json"), "workspaces"))
    return folders;
  const Value manifest = folder.document("package.json");
  std::vector<std::string> patterns = texts_at(manifest, "workspaces");
  for (const Value& holder :
       {member_at(manifest, "workspaces"), parse_foreign_yaml(folder.text("pnpm-workspace.yaml"))})
    std::ranges::move(texts_at(holder, "packages"), std::back_inserter(patterns));
  for (const std::string& path : folder.files("package.json", "package.json")) {
    const std::string member = folder_of_manifest(path);
    bool belongs = false;
    for (const std::string& pattern : patterns) {
      std::string regex = RE2::QuoteMeta(captured(pattern, R"(\A!?(?:\./)?(.*?)/?\z)"));
      RE2::GlobalReplace(&regex, R"(\\\*\\\*)", ".+");
      RE2::GlobalReplace(&regex, R"(\\\*)", "[^/]*");
      if (!member.empty() && has_match(member, "\\A" + regex + "/\\z")) belongs = !pattern.starts_with('!');
    }
    if (belongs && is_plain_path(member)) folders.push_back(member);
  }
  return folders;
}

void add_installed(Ecosystem& out) {
  out.checkout.find = find_node_modules;
  out.checkout.compare = [](const Checkout& checkout, const ComparedTrees& trees,
                            InstalledPackages& packages) {
    const PackageMatch match = NodeComparison(checkout, trees).compare();
    if (match.fit >= PackageFit::kDiffers || packages.edited.empty()) return match;
    return PackageMatch{PackageFit::kDiffers, packages.edited + " was changed after the installation"};
  };
}

}  // namespace ez::languages::javascript
