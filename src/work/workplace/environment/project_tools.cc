#include "workplace/environment/project_tools.h"

#include <algorithm>

#include "environments/key.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "languages/version_range.h"
#include "sandbox/process.h"
#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

constexpr std::string_view kServerPrograms = "postgres mariadbd mysqld redis-server valkey-server";

const languages::Ecosystem& ecosystem_of_program(const std::string& program) {
  return *std::ranges::find_if(languages::all_ecosystems(),
                               [&](const auto& one) { return languages::is_listed(one.programs, program); });
}

std::vector<long> numbers_in_version(const std::string& version) {
  std::vector<long> numbers;
  for (const std::string& word : words_between(version, "."))
    numbers.push_back(std::strtol(word.c_str(), nullptr, 10));
  return numbers;
}

class ToolChooser {
 public:
  ToolChooser(const ToolChains& tools, const TreeReader& tree, const project::CiNeeds& needs,
              const OwnCheckout* own)
      : tools_(tools), tree_(tree), needs_(needs), own_(own) {}

  ProjectTools choose(const std::string& shown_path) {
    const std::shared_ptr<const ToolView> usual = tools_.view(tree_);
    if (own_ != nullptr)
      std::ranges::for_each(languages::all_ecosystems(), [this](auto& one) { take_own(one); });
    for (const project::InterpreterNeed& need : needs_.interpreters) follow(need);
    for (const std::string& name : needs_.programs) {
      if (usual->programs.contains(name) || !find_program(name, usual->path + shown_path).empty()) continue;
      (tools_.find(name, tree_).empty() ? out_.missing : request_.programs).push_back(name);
    }
    out_.view = request_.versions.empty() && request_.programs.empty() ? usual : tools_.view(tree_, request_);
    out_.is_unusual = out_.view->programs != usual->programs;
    return std::move(out_);
  }

 private:
  void take_own(const languages::Ecosystem& ecosystem) {
    if (ecosystem.checkout.interpreter == nullptr) return;
    for (const std::string& folder : own_->folders) {
      const std::filesystem::path program = ecosystem.checkout.interpreter({own_->top, folder});
      if (program.empty()) continue;
      request_.versions.push_back({std::string(ecosystem.tools.front().program), version_of_program(program),
                                   "your virtual environment", program});
      return;
    }
  }

  // What the person has in their terminal holds, unless the project cannot have worked with it.
  [[nodiscard]] bool usual_will_do(const project::InterpreterNeed& need, const std::string& usual) const {
    const bool fits = !usual.empty() && languages::is_in_range(usual, need.range).value_or(true);
    if (own_ == nullptr) {
      const auto is_usual = [&](const std::string& one) { return (usual + ".").starts_with(one + "."); };
      return need.versions.empty() ? fits : std::ranges::any_of(need.versions, is_usual);
    }
    const auto has_packages = [this](std::string_view name) {
      return languages::is_present(own_->top + "/" + std::string(name));
    };
    const languages::Ecosystem& ecosystem = ecosystem_of_program(need.program);
    return fits || (!usual.empty() && ecosystem.checkout.interpreter == nullptr &&
                    std::ranges::any_of(languages::words_of(ecosystem.installed, " "), has_packages));
  }

  void follow(const project::InterpreterNeed& need) {
    const auto is_started = [&](const std::string& name) {
      return languages::is_listed(ecosystem_of_program(need.program).programs, name);
    };
    if (std::ranges::none_of(needs_.programs, is_started) ||
        std::ranges::count(request_.versions, need.program, &VersionWish::program) > 0 ||
        std::ranges::count(version_wishes(tree_), need.program, &VersionWish::program) > 0)
      return;
    const std::string usual = tools_.find(need.program, tree_);
    if (usual_will_do(need, usual.empty() ? "" : version_of_program(usual))) return;
    std::vector<std::string> versions = need.versions;
    std::erase_if(versions,
                  [&](const auto& one) { return languages::is_in_range(one + ".99", need.range) == false; });
    std::ranges::sort(versions, std::greater(), numbers_in_version);
    const std::string file = versions.empty() ? need.manifest : need.file;
    if (versions.empty()) versions = {languages::captured(need.range, R"((\d+(?:\.[1-9]\d*)?))")};
    for (const std::string& version : versions) {
      const VersionWish wish{need.program, version, file};
      if (choose_version(wish, usual).fits) return request_.versions.push_back(wish);
    }
    if (auto install = project::install_of_interpreter(need.program, versions.front()))
      out_.interpreters.push_back(std::move(*install));
  }

  const ToolChains& tools_;
  const TreeReader& tree_;
  const project::CiNeeds& needs_;
  const OwnCheckout* own_;
  ToolRequest request_;
  ProjectTools out_;
};

}  // namespace

ProjectTools choose_project_tools(const ToolChains& tools, const TreeReader& tree,
                                  const project::CiNeeds& needs, const OwnCheckout* own,
                                  const std::string& shown_path) {
  return ToolChooser(tools, tree, needs, own).choose(shown_path);
}

std::string stamp_of_used_programs(const ToolView& view, const project::FileTree& tree,
                                   const orchestration::Environment& wish) {
  std::string stamp;
  const auto add = [&](std::string_view name) {
    stamp += " " + environments::file_stamp(find_program(std::string(name), view.path + ":/usr/sbin"));
  };
  const std::vector<std::string_view> words = languages::words_of(wish.setup, " \t\n;&|(){}");
  for (const languages::Ecosystem& ecosystem : languages::all_ecosystems()) {
    const auto is_program = [&](std::string_view word) {
      return languages::is_listed(ecosystem.programs, word);
    };
    if (!tree.has_any(ecosystem.manifests) && std::ranges::none_of(words, is_program)) continue;
    if (!ecosystem.tools.empty()) add(ecosystem.tools.front().program);
  }
  if (wish.services.empty()) return stamp;
  std::ranges::for_each(languages::words_of(kServerPrograms, " "), add);
  return stamp + environments::file_stamp("/usr/lib/postgresql");
}

}  // namespace ez::agents
