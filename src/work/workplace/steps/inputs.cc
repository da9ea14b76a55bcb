#include "workplace/steps/inputs.h"

#include <unistd.h>

#include "base/json.h"
#include "git/workspace/repository_path.h"
#include "git/workspace/secret_mark.h"
#include "sandbox/files.h"
#include "workplace/steps/input_pictures.h"

namespace ez::agents {

Status check_variables(const protocol::WorkItem& item) {
  std::size_t all = 0;
  for (const auto& [name, value] : item.env) {
    all += name.size() + value.size();
    if (name.size() + value.size() <= kMaxEnvironmentBytes && all <= kMaxAllEnvironmentBytes) continue;
    const bool one = name.size() + value.size() > kMaxEnvironmentBytes;
    return Error(Code::InputInvalid,
                 (one ? "the variable " + name + " has " + std::to_string(value.size())
                      : "the variables have more than " + std::to_string(kMaxAllEnvironmentBytes)) +
                     " bytes; at most " +
                     std::to_string(one ? kMaxEnvironmentBytes : kMaxAllEnvironmentBytes) +
                     " bytes are allowed. The file $EZ_INPUT holds the inputs whole, whatever their size");
  }
  return {};
}

Status write_inputs(const Job& job, const InputsRequest& request) {
  const std::string& base = request.ez_dir;
  if (job.secrets.any()) EZ_TRY(write_file(secret_mark(request.workspace), ""));
  link_repository_path(request.workspace);
  for (const char* name : {"/artifacts", "/out", "/dependencies", "/files", "/pictures"})
    EZ_TRY(make_folders(base + name));
  EZ_TRY(fetch_dependencies(job.item, base + "/dependencies", job.artifacts));
  EZ_TRY(fetch_files(job.item, base + "/files", job.artifacts));
  EZ_TRY(fetch_input_pictures(job, base + "/pictures"));
  Value::Map tasks;
  for (const auto& [name, dependency] : job.item.dependencies) {
    Value task{Value::Map{}};
    task.set("state", dependency.state);
    Value output = dependency.output;
    if (!dependency.output_blob.empty()) {
      const std::string path = base + "/output-of-dependency";
      EZ_TRY(job.artifacts.fetch(dependency.output_blob, path));
      EZ_ASSIGN(const std::string text, read_file(path, protocol::kMaxOutputBytes));
      ::unlink(path.c_str());
      auto parsed = parse_json(text);
      if (!parsed.ok()) return parsed.error().in("output of " + name);
      output = std::move(*parsed);
    }
    task.set("output", std::move(output));
    Value::List names;
    for (const protocol::ArtifactRef& artifact : dependency.artifacts) names.emplace_back(artifact.name);
    task.set("artifacts", std::move(names));
    tasks.emplace_back(name, std::move(task));
  }
  Value input{Value::Map{}};
  input.set("inputs", job.item.inputs);
  input.set("item", job.item.item);
  input.set("index", job.item.index);
  input.set("tasks", std::move(tasks));
  return write_file(base + "/input.json", to_json(input));
}

void show_inputs(const Job& job, const InputsRequest& request, SandboxSpec& spec) {
  const std::string& base = request.ez_dir;
  // An agent has the briefing in its prompt.
  if (!job.item.knowledge.empty() && job.item.prompt.empty()) {
    spec.files.emplace_back("/ez/knowledge.txt",
                            std::string(job.uses_knowledge() ? job.briefing : "") + "\n");
    spec.environment.emplace_back("EZ_KNOWLEDGE", "/ez/knowledge.txt");
  }
  spec.mounts.insert(spec.mounts.end(), {{base + "/input.json", "/ez/input.json", false},
                                         {base + "/dependencies", "/ez/dependencies", false},
                                         {base + "/files", "/ez/files", false},
                                         {base + "/pictures", "/ez/pictures", false},
                                         {base + "/artifacts", "/ez/artifacts", true},
                                         {base + "/out", "/ez/out", true}});
  spec.measured.insert(spec.measured.end(), {base + "/artifacts", base + "/out"});
}

}  // namespace ez::agents
