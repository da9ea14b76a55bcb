#include "project/needs/job_servers.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/text.h"
#include "project/needs/compose.h"
#include "project/needs/settings.h"

namespace ez::project {
namespace {

constexpr int kMaxComposeCalls = 8;

void read_docker_run(languages::Invocation call, LearnedServers& servers) {
  ServerContainer container{call.take_values("--name"), ""};
  container.ports = call.take_values("-p --publish");
  for (const std::string& line : call.take_values("-e --env"))
    add_missing_variables(container.env, dotenv_variables(line));
  call.take_values("-v --volume --mount --tmpfs --network --net --health-cmd -u --user -h --hostname");
  container.command = call.rest(1);
  for (const std::string& word : call.operands()) {
    if (container.image.empty() && !server_kind_named(word).empty()) container.image = word;
  }
  if (!container.image.empty()) servers.add_container(container);
}

void read_compose_call(languages::Invocation call, Value& variables, LearnedServers& servers) {
  std::vector<std::string> files = call.take_values("-f --file");
  for (std::string& file : files) file = path_from(call.folder, file);
  if (files.empty()) files = default_compose_files(call.top, call.folder);
  const bool runs_inside = languages::has_match(call.rest(0), " (run|exec|--exit-code-from)\\b");
  for (const ComposeContainer& one : read_compose(call.top, files, variables, call.operands())) {
    if (!one.is_project) servers.add_container(one);
    if (one.is_project && runs_inside) add_missing_variables(variables, one.env);
  }
}

void read_server_action(const languages::FileTree& tree, const CiAction& action, Value& variables,
                        LearnedServers& servers) {
  Value inputs = Value::Map();
  for (auto [name, value] : action.with) {
    std::ranges::replace_if(
        name, [](char c) { return !is_letter_or_digit(c); }, '_');
    inputs.set(name, value);
  }
  if (!server_kind_named(action.name).empty()) servers.add_container({{}, action.name, inputs});
  if (!action.name.ends_with("/compose-action")) return;
  std::string line = "compose up " + std::string(inputs.string_or("services", ""));
  for (const std::string& file : languages::command_words(inputs.string_or("compose_file", "")))
    line += " -f " + file;
  read_compose_call({tree, "", languages::command_words(line)}, variables, servers);
}

}  // namespace

void read_job_servers(const languages::FileTree& tree, const CiJob& job, const std::vector<TracedLine>& lines,
                      Value& variables, LearnedServers& servers) {
  static const RE2 kStarts(R"((?:systemctl (?:start|restart|enable --now) |service |init\.d/)([a-z-]+))");
  static const RE2 kServer(
      R"(^(?:sudo )?(?:\S*/)?(mysql|mariadb|redis|pg)(?:d|d[_-]safe|-server|_ctl|_ctlcluster)"
      R"(|_virtualenv)\b)");
  static const RE2 kCompose(
      R"(^(?:\w+=\S* |sudo )*(?:docker|podman)[ -](compose\b.* (?:up|run|exec|start)\b.*))");
  static const RE2 kRun(R"(^(?:sudo )?(?:docker|podman) (run .*))");
  for (const CiService& service : job.services) {
    Value own = Value::Map(service.env.begin(), service.env.end());
    if (!job.file.starts_with(".github/")) {  // GitLab gives services the job's variables
      for (const auto& [name, value] : job.env) {
        if (languages::contains(name, "_")) add_missing_variables(own, Value::Map{{name, value}});
      }
    }
    servers.add_container({{service.name}, service.image, own, service.ports});
  }
  for (const CiAction& action : job.actions) read_server_action(tree, action, variables, servers);
  int compose_calls = 0;
  for (const TracedLine& line : lines) {
    std::string found;
    if (RE2::PartialMatch(line.text, kCompose, &found) && ++compose_calls <= kMaxComposeCalls) {
      read_compose_call({tree, line.folder, languages::command_words(found)}, variables, servers);
    } else if (RE2::PartialMatch(line.text, kRun, &found)) {
      read_docker_run({tree, line.folder, languages::command_words(found)}, servers);
    } else if (!languages::contains(line.text, " stop") && (RE2::PartialMatch(line.text, kStarts, &found) ||
                                                            RE2::PartialMatch(line.text, kServer, &found))) {
      servers.add_kind(server_kind_named(found));
    }
    servers.read_administration(line.text);
  }
}

}  // namespace ez::project
