#include "project/tool_installs.h"

#include "base/ascii.h"
#include "languages/ecosystem.h"
#include "languages/text.h"

namespace ez::project {
namespace {

constexpr std::string_view kToolsOfPypi = "uv poetry pdm pipenv hatch pre-commit";
constexpr std::string_view kToolsOfNpm = "pnpm yarn";
constexpr std::string_view kToolsOfConda = "shfmt shellcheck golangci-lint actionlint hadolint just";

std::string from_pypi(const std::string& folder, const std::string& package) {
  return pip_install_into(folder) + " -q --no-cache-dir " + package;
}

// py-rattler reads only the parts of the channel's index that it needs.
std::string from_conda_forge(const std::string& folder, const std::string& packages) {
  return "(cd /tmp && { test -d rattler || { " + from_pypi("rattler", "'py-rattler<1'") + "; }; } && " +
         R"(XDG_CACHE_HOME=/tmp/cache rattler/bin/python -I -c '
import asyncio, os, sys, rattler
async def main():
    machine = rattler.VirtualPackage.detect()
    found = await rattler.solve(["conda-forge"], sys.argv[2:], virtual_packages=machine)
    await rattler.install(found, target_prefix=sys.argv[1], show_progress=False)
asyncio.run(main())
os._exit(0)' )" +
         folder + " " + packages + ")";
}

std::string linked(const std::string& file) {
  return " && mkdir -p ~/.tools/bin && ln -sf " + file + " ~/.tools/bin/";
}

}  // namespace

// A pip of its own takes longer than most tools, and is needed only if the machine's lacks `--python`.
std::string pip_install_into(const std::string& folder) {
  return "ez_venv=" + folder +
         R"( && if python3 -I -c 'import pip; assert int(pip.__version__.split(".")[0]) > 22' 2> /dev/null; )"
         R"(then python3 -I -m venv --without-pip $ez_venv && ez_pip="python3 -I -m pip --python $ez_venv"; )"
         R"(else python3 -I -m venv $ez_venv && ez_pip=$ez_venv/bin/pip; fi && $ez_pip install)";
}

std::optional<ToolInstall> install_of_program(const std::string& program, const CiNeeds& needs) {
  const std::string folder = "~/.tools/" + program;
  const std::string for_npm = "npm_config_prefix=~/.tools npm_config_audit=false npm_config_fund=false ";
  if (const auto of_ci = needs.installs.find(program); of_ci != needs.installs.end()) {
    const std::string& line = of_ci->second;
    if (line.starts_with("npm")) return ToolInstall{program, for_npm + line, {"npm"}};
    return ToolInstall{program,
                       "(cd /tmp && GOBIN=~/.tools/bin CARGO_INSTALL_ROOT=~/.tools " + line + ")",
                       {line.starts_with("go") ? "go" : "crates"}};
  }
  if (languages::is_listed(kToolsOfNpm, program))
    return ToolInstall{program, for_npm + "npm install -g " + program, {"npm"}};
  if (languages::is_listed(kToolsOfPypi, program))
    return ToolInstall{program, from_pypi(folder, program) + linked(folder + "/bin/" + program), {"pypi"}};
  if (!languages::is_listed(kToolsOfConda, program)) return std::nullopt;
  return ToolInstall{program,
                     from_conda_forge(folder, program == "shfmt" ? "go-shfmt" : program) +
                         linked(folder + "/bin/" + program),
                     {"pypi", "conda"}};
}

std::optional<ToolInstall> install_of_interpreter(const std::string& program, const std::string& version) {
  for (const languages::ManagedTool& tool : languages::list_of_all(&languages::Ecosystem::tools)) {
    if (tool.program != program || tool.conda_package.empty() ||
        !languages::has_match(version, R"(\A[\d.]+\z)"))
      continue;
    const std::string folder = "/home/ez/.tools/" + program;
    return ToolInstall{
        program + " " + version,
        from_conda_forge(folder, "'" + std::string(tool.conda_package) + " " + version + ".*'"),
        {"pypi", "conda"},
        folder + "/bin"};
  }
  return std::nullopt;
}

}  // namespace ez::project
