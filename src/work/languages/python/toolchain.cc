// Python of pyenv and uv, and the programs of pipx and `pip install --user`.
#include "base/shell_word.h"
#include "languages/python/parts.h"

namespace ez::languages::python {
namespace {

std::filesystem::path uv_python_folder() {
  return folder_named_by("UV_PYTHON_INSTALL_DIR", user_data_folder() / "uv/python");
}

Paths python_stores() {
  Paths stores;
  for (const auto& root : roots_of_shims()) {
    if (root.string().ends_with("pyenv")) stores.push_back(root / "versions");
  }
  stores.insert(stores.end(), {folder_named_by("PYENV_ROOT", ".pyenv") / "versions", uv_python_folder()});
  return stores;
}

Paths pythons_of_uv(std::string_view program) {
  if (program != "uv") return {};
  Paths pythons;
  for (const auto& folder : entries_of_folder(uv_python_folder())) {
    std::error_code failed;
    if (!std::filesystem::is_symlink(folder, failed) && is_program_file(folder / "bin/python3"))
      pythons.push_back(folder / "bin/python3");
  }
  return pythons;
}

ToolPrelude user_packages_prelude(const std::filesystem::path& program, std::string_view interpreter) {
  const std::filesystem::path top = program.parent_path().parent_path();
  if (top.filename() != ".local" || !interpreter.starts_with("python")) return {};
  Paths packages = entries_of_folder(top / "lib");
  std::erase_if(packages, [](const auto& path) { return !path.filename().string().starts_with("python"); });
  return {"export PYTHONUSERBASE=" + pasteable_word(top.string()) + "\n", packages};
}

}  // namespace

void add_toolchain(Ecosystem& out) {
  out.programs = "python3 python pip3 pip uv uvx poetry pipx pdm hatch pipenv tox nox pytest ruff mypy black";
  out.packaged_programs = "/pipx/venvs/ /uv/tools/";
  out.tools = {{"python3", "python", "--version", 2, ".python-version", python_stores},
               {"uv", "uv", "--version", 1},
               {"poetry", "poetry", "", 1}};
  ManagedTool& python = out.tools.front();
  python.bound = "pip pip3 pytest";
  python.ci_action = "actions/setup-python";
  python.ci_input = "python-version";
  python.range_file = "pyproject.toml";
  python.range_setting = "project.requires-python";
  python.conda_package = "python";
  // Without pip.conf, .condarc and the receipts of pipx and uv.
  out.installations = {{"pyvenv.cfg", "bin lib lib64 pyvenv.cfg"},
                       {"lib/python*", "bin lib include share ssl"},
                       {"lib/pypy*", "bin lib include"}};
  out.libraries = {{"python", "lib/python* lib/libpython* include/python*"}};
  out.interpreters_of = pythons_of_uv;
  out.prelude = user_packages_prelude;
}

}  // namespace ez::languages::python
