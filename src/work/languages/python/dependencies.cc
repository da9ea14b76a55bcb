// Where Python projects list their packages, and how those are kept when only the project has changed.
#include <algorithm>
#include "languages/python/parts.h"
#include "languages/text.h"

namespace ez::languages::python {
namespace {

constexpr std::size_t kMaxIncludedLists = 50;
constexpr std::string_view kRequirement =
    R"(^[ \t]*(?:-e +)?([\w+]+://\S+|[A-Za-z0-9][\w.-]*)(?:\[.*?\])?([^;#\\\n]*))";

// Prints what the packages require that came from the tree. With an argument it also removes them.
// For a project with only a setup.py, an older pip runs `setup.py develop`, which records no files.
constexpr std::string_view kOwnPackages = R"sh(own_packages() { .venv/bin/python -I -c '
import re, sys, sysconfig
from importlib.metadata import distributions
from pathlib import Path
site = Path(sysconfig.get_path("purelib"))
links = {link: link.read_text().splitlines()[0] for link in site.glob("*.egg-link")}
links = {link: to for link, to in links.items() if not to.startswith(sys.prefix)}
own = [one for one in distributions() if "\"file:" in (one.read_text("direct_url.json") or "")]
linked = list(distributions(path=list(links.values())))
print(sorted({(one.metadata["Name"], *sorted(one.requires or [])) for one in own + linked}))
for link, to in links.items() if sys.argv[1:] else []:
    mark = ("EASY-INSTALL-[A-Z]+-SCRIPT: ." + re.sub("[-_.]", "[-_.]", link.stem) + "(==|.,)").encode()
    scripts = [one for one in Path(sys.executable).parent.iterdir()
               if one.is_file() and re.search(mark, one.open("rb").read(1000), re.I)]
    for file in [link, *site.glob(link.stem + "-nspkg.pth"), *scripts]:
        file.unlink()
    paths = site / "easy-install.pth"
    paths.write_text("".join(line for line in paths.open() if line.strip() != to))
for file in [file.locate() for one in own for file in one.files if sys.argv[1:]]:
    file.unlink(missing_ok=True)
    for folder in file.parents:
        if not folder.is_dir() or any(folder.iterdir()):
            break
        folder.rmdir()
sys.exit(not own and not links)' "$@"; })sh";

}  // namespace

std::optional<std::vector<std::string>> with_included_lists(const FileTree& files,
                                                            std::vector<std::string> lists) {
  for (std::size_t i = 0; i < lists.size(); ++i) {
    const std::string text = files.text(lists[i]);
    for (const std::string_view line : lines_of(text)) {
      if (!contains(line, "-r") && !contains(line, "-c")) continue;
      const std::string name = captured(line, R"(^\s*(?:-[rc]|--requirement|--constraint)[ =]*(\S+))");
      if (name.empty()) continue;
      const std::string path = (std::filesystem::path(lists[i]).parent_path() / name).lexically_normal();
      if (!files.has(path) || lists.size() == kMaxIncludedLists) return std::nullopt;
      if (std::ranges::count(lists, path) == 0) lists.push_back(path);
    }
  }
  return lists;
}

std::string note_linked_requirements() {
  return "{ " + std::string(kOwnPackages) +
         "; ! ls .venv/lib/*/site-packages | grep -q egg-link$ || own_packages > .venv/ez-required || true; "
         "}";
}

// setup.py may compute the requirements from any file, so they are compared afterwards.
Renewal venv_renewal(const FileTree& files, const std::string& install, bool has_own_packages) {
  const std::string packages = settings_text(files.document("pyproject.toml"),
                                             "project.name project.requires-python project.dependencies "
                                             "project.optional-dependencies dependency-groups "
                                             "build-system tool.uv tool.poetry");
  const std::string command =
      std::string(kOwnPackages) + " &&\nrequired=$(own_packages remove" +
      (has_own_packages ? "" : " || true") +
      ") &&\n{ ! test -f .venv/ez-required || required=$(cat .venv/ez-required); } &&\n" + install +
      " &&\ntest \"$required\" = \"$(own_packages)\"";
  return {command, {".venv"}, {{"pyproject.toml", packages}, {"setup.py", ""}}};
}

void add_dependencies(Ecosystem& out) {
  out.registry = "pypi";
  out.package_folders = ".venv/ /venv/ *.egg-info/";
  out.dependency_lists = {
      {R"(pyproject\.toml)",
       R"(project\.dependencies|(?:project\.optional-dependencies|dependency-groups)\..+)"
       R"(|build-system\.requires)"
       R"(|tool\.(?:uv|poetry|poetry\.group\..+|hatch\.envs\..+)\.(?:dev-)?dependencies)",
       kRequirement},
      {R"((?:[^/]*requirements|requirements/)[^/]*\.(?:txt|in))", "", kRequirement},
      {R"(setup\.cfg)", "", kRequirement, R"(^install_requires *=(.*(?:\n[ \t].*)*))"},
      {R"(setup\.py)", "", R"(["']([A-Za-z0-9][\w.-]*)(?:\[.*?\])?([^;"']*)(?:;.*)?["']\s*[,\]])",
       R"(_requires?\s*=\s*(\[(?:[^\[\]]|\[[^\]]*\])*\]|\{[^}]*\}))"}};
}

}  // namespace ez::languages::python
