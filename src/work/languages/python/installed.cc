// Finds the virtual environment of a checkout, and moves it to another path.
#include "languages/python/installed.h"
#include <algorithm>
#include "base/as_text.h"
#include "base/ascii.h"
#include "base/base64.h"
#include "base/hex.h"
#include "base/re2_text.h"
#include "base/sha256.h"
#include "base/shell_word.h"
#include "languages/python/parts.h"
#include "languages/text.h"

namespace ez::languages::python {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxMovedScriptBytes = 1 << 20;
constexpr std::size_t kMaxGeneratedFiles = 100;

fs::path interpreter_of_venv(const fs::path& venv) {
  const fs::path linked = real_path_of(venv / "bin/python");
  if (linked.empty() || !lies_within(linked, real_path_of(venv))) return linked;
  const std::string settings = text_of_file(venv / "pyvenv.cfg");  // it was made with copies
  const fs::path home = captured(settings, R"(^home *= *(.*?)\s*$)");
  const std::string series = captured(settings, R"(^version\w* *= *(\d+\.\d+))");
  return home.is_absolute() ? real_path_of(home / ("python" + series)) : fs::path();
}

bool is_venv(const fs::path& folder) {
  return folder.is_absolute() && is_present(folder / "pyvenv.cfg") && !site_packages_of(folder).empty() &&
         !interpreter_of_venv(folder).empty();
}

// Poetry and Pipenv keep them elsewhere.
Paths venvs_of_managers(const Checkout& checkout) {
  const std::string project = real_path_of(checkout.path()), digits = sha256_hex(project);
  std::string digest;
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2)
    digest += static_cast<char>(hex_digit_value(digits[i]) * 16 + hex_digit_value(digits[i + 1]));
  const std::string mark = "-" + to_base64url(digest).substr(0, 8) + "-py";
  const fs::path cache =
      folder_named_by("POETRY_CACHE_DIR", folder_named_by("XDG_CACHE_HOME", ".cache") / "pypoetry");
  Paths found;
  for (const fs::path& store : {folder_named_by("POETRY_VIRTUALENVS_PATH", cache / "virtualenvs"),
                                folder_named_by("WORKON_HOME", user_data_folder() / "virtualenvs")}) {
    for (const fs::path& venv : entries_of_folder(store)) {
      if (contains(venv.filename().string(), mark) || strip(text_of_file(venv / ".project")) == project)
        found.push_back(venv);
    }
  }
  return found;
}

struct FoundVenv {
  fs::path folder;
  bool is_of_project = true;
};

FoundVenv venv_of(const Checkout& checkout) {
  const fs::path active = own_variable("VIRTUAL_ENV");
  Paths candidates;
  if (lies_within(real_path_of(active), real_path_of(checkout.path()))) candidates.push_back(active);
  for (const fs::path& folder : {checkout.path(), checkout.top}) {
    candidates.push_back(folder / ".venv");
    std::ranges::copy(entries_of_folder(folder), std::back_inserter(candidates));
    if (folder == checkout.path())
      std::ranges::copy(venvs_of_managers(checkout), std::back_inserter(candidates));
  }
  // A repository could bring a link to any folder of the machine.
  const auto is_usable = [&](const fs::path& one) {
    std::error_code failed;
    if (!is_venv(one) || (fs::is_symlink(one, failed) && real_path_of(one) != real_path_of(active)))
      return false;
    // It is asked for its version, outside of any sandbox.
    const fs::path interpreter = interpreter_of_venv(one);
    return has_match(interpreter.filename().string(), R"(\A(python|pypy)[\d.t]*\z)") &&
           !lies_within(interpreter, checkout.top);
  };
  if (const auto found = std::ranges::find_if(candidates, is_usable); found != candidates.end())
    return {*found};
  return {is_venv(active) ? active : fs::path(), false};
}

std::optional<InstalledPackages> find_venv(const Checkout& checkout, const ComparedTrees& trees,
                                           const std::string& target) {
  const FoundVenv venv = venv_of(checkout);
  if (venv.folder.empty() || target.empty() || trees.tree.has(".venv/")) return std::nullopt;
  const fs::path folder = real_path_of(venv.folder);
  return InstalledPackages{{{folder, target}},
                           stamp_of_paths({folder / "pyvenv.cfg", folder / "bin", site_packages_of(folder)}),
                           venv.is_of_project};
}

std::string activation_script(const std::string& venv) {
  return "export VIRTUAL_ENV=" + pasteable_word(venv) + R"sh(
_OLD_VIRTUAL_PATH=$PATH
export PATH="$VIRTUAL_ENV/bin:$PATH"
deactivate() {
  PATH=$_OLD_VIRTUAL_PATH
  unset VIRTUAL_ENV _OLD_VIRTUAL_PATH
  unset -f deactivate
}
)sh";
}

// Scripts and editable installations have absolute paths.
void move_venv(const Checkout& checkout, PackageFolder& venv) {
  const fs::path made_at =
      captured(text_of_file(venv.source / "bin/activate"), R"(^\s*(?:export )?VIRTUAL_ENV=["']?(/[^"'\n]*))");
  const std::string target = std::string(kTopInSandbox) + "/" + venv.target;
  std::string pattern = "(?:" + RE2::QuoteMeta(venv.source.string());
  if (!made_at.empty()) pattern += "|" + RE2::QuoteMeta(made_at.string());
  const RE2 of_venv(pattern + R"()([/"'\s]|$))", RE2::Latin1);
  const RE2 of_checkout(RE2::QuoteMeta(checkout.top.string()) + R"(([/"'\s]|$))", RE2::Latin1);
  const auto move = [&](const fs::path& file) {
    std::error_code failed;
    if (fs::is_symlink(file, failed) || fs::file_size(file, failed) > kMaxMovedScriptBytes) return;
    std::string text = text_of_file(file);
    if (text.find('\0') != std::string::npos) return;
    const int count = RE2::GlobalReplace(&text, of_venv, target + "\\1") +
                      RE2::GlobalReplace(&text, of_checkout, std::string(kTopInSandbox) + "\\1");
    if (count > 0) venv.moved.push_back({file.lexically_relative(venv.source), std::move(text)});
  };
  const fs::path interpreter = interpreter_of_venv(venv.source);
  for (const fs::path& file : entries_of_folder(venv.source / "bin")) {
    if (file.filename().string().starts_with("python") && real_path_of(file) == interpreter) {
      venv.moved.push_back({"bin/" + file.filename().string(), interpreter, true});
    } else if (is_venv_program(file)) {
      move(file);
    }
  }
  venv.moved.push_back({"bin/activate", activation_script(target)});
  for (const fs::path& file : entries_of_folder(site_packages_of(venv.source))) {
    if (is_listed(".pth .egg-link", file.extension().string()) ||
        contains(file.filename().string(), "editable"))
      move(file);
  }
  std::string settings = text_of_file(venv.source / "pyvenv.cfg");
  RE2::Replace(&settings, "(?m)^home *=.*\n?", "");
  venv.moved.push_back({"pyvenv.cfg", "home = " + interpreter.parent_path().string() + "\n" + settings});
}

// An editable installation leaves its metadata and the project's version in the checkout.
NamedTexts generated_files(const Checkout& checkout, const ComparedTrees& trees) {
  NamedTexts files;
  const auto add = [&](const std::string& path) {
    if (files.size() < kMaxGeneratedFiles) files.emplace_back(checkout.folder + path, checkout.text(path));
  };
  for (const std::string& path : trees.ignored) {
    if (is_listed("_version.py __version__.py version.py", file_name(path))) add(path);
    if (!path.ends_with(".egg-info/")) continue;
    for (const fs::path& file : entries_of_folder(checkout.path(path))) add(path + file.filename().string());
  }
  return files;
}

}  // namespace

fs::path site_packages_of(const fs::path& venv) {
  for (const fs::path& folder : entries_of_folder(venv / "lib")) {
    if (lies_within(real_path_of(folder / "site-packages"), real_path_of(venv)))
      return folder / "site-packages";
  }
  return {};
}

bool is_venv_program(const fs::path& file) {
  return is_program_file(file) && !lower(file.stem().string()).ends_with("activate");
}

void add_installed(Ecosystem& out) {
  out.checkout.find = find_venv;
  out.checkout.compare = [](const Checkout& checkout, const ComparedTrees& trees,
                            InstalledPackages& packages) {
    move_venv(checkout, packages.folders.front());
    packages.generated = generated_files(checkout, trees);
    return compare_venv(checkout, trees, packages.folders.front().source);
  };
  out.checkout.interpreter = [](const Checkout& checkout) {
    const fs::path venv = venv_of(checkout).folder;
    return venv.empty() ? venv : interpreter_of_venv(venv);
  };
}

}  // namespace ez::languages::python
