#include "languages/projects.h"
#include <algorithm>
#include "base/re2_text.h"
#include "languages/text.h"

namespace ez::languages {
namespace {

constexpr std::size_t kMaxReadSources = 200;  // of one language in one folder
constexpr int kMaxSourceDepth = 2;

}  // namespace

Project tested_by(const char* language, const std::string& known_by, const char* program,
                  std::vector<std::string> lines) {
  Project out;
  out.language = language;
  out.known_by = known_by;
  out.manager = program;
  out.programs = {program};
  out.test_name = out.verify = lines.back();
  out.test = std::move(lines);
  out.network = true;
  out.evidence = Evidence::kTests;
  return out;
}

Project installed_from(const char* registry, Project project) {
  project.registry = registry;
  project.setup.assign(project.test.begin(), project.test.end() - 1);
  project.passes_empty = true;
  return project;
}

std::string or_pass_over(const std::string& command, const std::string& what) {
  std::string name = what;
  std::erase(name, '\'');
  return "{ " + command + " || echo '[ez] could not be installed: " + name +
         "; `ez env rebuild` tries again'; }";
}

std::string without_cache(const InstallPlace& place, const char* installs, const char* paths) {
  return has_match(place.commands, installs) || has_match(place.steps, installs)
             ? ""
             : std::string("rm -rf ") + paths;
}

std::vector<std::string> product_sources(const FileTree& folder, const std::string& extensions) {
  static const RE2 test(R"((^|[/._])(tests?|spec|conftest)[/._])");
  const RE2 wanted(R"(\.()" + extensions + ")$");
  std::vector<std::string> out;
  std::ranges::copy_if(folder.files(), std::back_inserter(out), [&](const std::string& name) {
    return std::ranges::count(name, '/') <= kMaxSourceDepth && is_plain_path(name) &&
           RE2::PartialMatch(name, wanted) && !RE2::PartialMatch(name, test) &&
           is_project_folder(name.substr(0, name.rfind('/') + 1));
  });
  std::ranges::sort(out, {}, [](const std::string& name) {
    return std::pair(std::ranges::count(name, '/'), std::string_view(name));
  });
  out.resize(std::min(out.size(), kMaxReadSources));
  return out;
}

std::string procfile_command(const FileTree& folder, const std::string& process) {
  return captured(folder.text("Procfile"), "^" + process + R"(:[ \t]*(\S.*?)\s*$)");
}

std::optional<ProductGuess> procfile_product(const FileTree& folder) {
  const std::string web = procfile_command(folder, "web");
  if (web.empty()) return std::nullopt;
  return ProductGuess{web, "Procfile", procfile_command(folder, "release")};
}

std::optional<ProductGuess> compiled_in_procfile(const FileTree& folder, const std::string& program_pattern,
                                                 const std::string& command) {
  std::string variables;
  std::string program;
  std::string arguments;
  const RE2 line(R"(((?:\w+=\S* +)*)(?:\./)?()" + program_pattern + ")( .*|)");
  if (!RE2::FullMatch(procfile_command(folder, "web"), line, &variables, &program, &arguments) ||
      folder.has(program))
    return std::nullopt;
  return ProductGuess{variables + command + arguments, "Procfile"};
}

}  // namespace ez::languages
