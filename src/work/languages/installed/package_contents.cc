#include "languages/installed/package_contents.h"

#include <algorithm>

#include "languages/python/installed.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxPackageEntries = 100'000;
constexpr std::size_t kMaxEntriesOfDownload = 16;

// Follows no link.
Paths entries_among_packages(const std::filesystem::path& folder, std::size_t most = kMaxPackageEntries) {
  Paths entries;
  std::error_code failed;
  if (std::filesystem::is_symlink(folder, failed)) return entries;
  for (std::filesystem::directory_iterator at(folder, failed), end;
       !failed && at != end && entries.size() < most; at.increment(failed))
    entries.push_back(at->path());
  return entries;
}

bool leads_to_folder(const std::filesystem::path& path) {
  std::error_code failed;
  return std::filesystem::is_directory(path, failed);
}

class VenvContents {
 public:
  explicit VenvContents(const std::filesystem::path& venv)
      : venv_(venv), site_(python::site_packages_of(venv)), installed_(entries_among_packages(site_)) {}

  PackageContents list() {
    for (const std::filesystem::path& entry : entries_among_packages(venv_)) {
      const std::string name = entry.filename();
      if (name == "pyvenv.cfg") {
        out_.loose.push_back(entry);
      } else if (!is_listed("bin lib lib64 include share src", name) &&
                 (!leads_to_folder(entry) || !is_recorded("../../../" + name + "/"))) {
        out_.foreign.push_back(entry);
      }
    }
    for (const std::filesystem::path& file : entries_among_packages(venv_ / "bin"))
      (python::is_venv_program(file) ? out_.loose : out_.foreign).push_back(file);
    for (const std::filesystem::path& clone : entries_among_packages(venv_ / "src")) {
      if (is_present(clone / ".git")) out_.foreign.push_back(clone / ".git");
    }
    for (const std::filesystem::path& entry : installed_) add_installed_entry(entry);
    for (const std::filesystem::path& entry : entries_among_packages(site_ / "__pycache__"))
      add_installed_entry(entry);
    return std::move(out_);
  }

 private:
  // Whether a package has installed a path that starts with this.
  [[nodiscard]] bool is_recorded(const std::string& start) const {
    return std::ranges::any_of(installed_, [&](const std::filesystem::path& entry) {
      return entry.extension() == ".dist-info" &&
             contains("\n" + text_of_file(entry / "RECORD"), "\n" + start);
    });
  }

  void add_installed_entry(const std::filesystem::path& entry) {
    const std::string name = entry.filename(), stem = name.substr(0, name.find('.'));
    if (name.ends_with(".dist-info")) {
      out_.loose.push_back(entry / "direct_url.json");
    } else if (is_listed("sitecustomize usercustomize", stem) && !is_recorded(stem)) {
      out_.foreign.push_back(entry);
    } else if (!leads_to_folder(entry)) {
      (stem.empty() ? out_.foreign : out_.loose).push_back(entry);
    }
  }

  const std::filesystem::path venv_, site_;
  const Paths installed_;
  PackageContents out_;
};

// Install scripts download programs into .cache, where bundlers also keep code with the values of variables.
void add_node_cache(const std::filesystem::path& cache, PackageContents& out) {
  Paths entries = entries_among_packages(cache);
  const auto holds_program = [](const std::filesystem::path& folder) {
    return std::ranges::any_of(entries_among_packages(folder, kMaxEntriesOfDownload), [](const auto& file) {
      return is_program_file(file) && head_of_file(file).starts_with("\177ELF");
    });
  };
  if (std::erase_if(entries, holds_program) == 0) entries = {cache};
  out.foreign.insert(out.foreign.end(), entries.begin(), entries.end());
}

PackageContents node_modules_contents(const std::filesystem::path& folder) {
  constexpr std::string_view kRecords =
      ".package-lock.json .modules.yaml .yarn-integrity .yarn-state.yml .package-map.json";
  constexpr std::string_view kStores = ".bin .pnpm .pnpm-config .store .bun .deno .prisma";
  PackageContents out{{}, entries_among_packages(folder / ".bin")};
  out.loose.push_back(folder / ".pnpm/lock.yaml");
  for (const std::filesystem::path& entry : entries_among_packages(folder)) {
    const std::string name = entry.filename();
    if (!name.starts_with('.')) {
      if (leads_to_folder(entry)) continue;
      // A link may lead to a folder that only the checked tree has.
      std::error_code failed;
      const bool is_module = name.ends_with(".js") || std::filesystem::is_symlink(entry, failed);
      (is_module ? out.loose : out.foreign).push_back(entry);
    } else if (is_listed(kRecords, name) || name.starts_with(".pnpm-workspace-state")) {
      out.loose.push_back(entry);
    } else if (name == ".cache") {
      add_node_cache(entry, out);
    } else if (!is_listed(kStores, name) && !is_present(entry / "package.json") &&
               !is_present(entry / "index.js")) {
      out.foreign.push_back(entry);
    }
  }
  return out;
}

}  // namespace

PackageContents contents_of_packages(const std::filesystem::path& folder) {
  if (folder.filename() == "node_modules") return node_modules_contents(folder);
  return is_present(folder / "pyvenv.cfg") ? VenvContents(folder).list() : PackageContents();
}

}  // namespace ez::languages
