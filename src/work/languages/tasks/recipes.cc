// just, Task and mise. Few machines have them, so their commands take their place where they can.
#include <map>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/manifests.h"
#include "languages/tasks/task_runners.h"
#include "languages/text.h"

namespace ez::languages::tasks {
namespace {

constexpr std::string_view kJustfiles = "justfile Justfile .justfile";
constexpr std::string_view kTaskfiles =
    "Taskfile.yml Taskfile.yaml taskfile.yml taskfile.yaml Taskfile.dist.yml Taskfile.dist.yaml";

std::string with_template_values(const std::string& text, const Value& values) {
  return fill_between(text, "{{", "}}", [&](const std::string& name) {
    return std::string(values.string_or(strip(name, "."), kUnknownValue));
  });
}

struct Justfile {
  struct Recipe {
    std::string parameters, dependencies, folder;
    std::vector<std::string> lines{};
  };
  std::map<std::string, Recipe> recipes;
  Value variables;
  std::string exports;
};

Justfile read_justfile(const FileTree& folder) {
  static const RE2 kContinued(R"(\\\r?\n\s*)"), kVariable(R"((export +|)([\w-]+) *:= *("[^"]*"|'[^']*') *)");
  static const RE2 kHead(R"(@?([\w-]+)((?:"[^"]*"|'[^']*'|[^:])*):((?:[^=#][^#]*)?)(?:#.*)?)");
  static const RE2 kFolder(R"(\[working-directory[:(] *['"](.*)['"]\)?\])");
  std::string text = folder.text(folder.first(kJustfiles)), directory;
  RE2::GlobalReplace(&text, kContinued, " ");
  Justfile out;
  Justfile::Recipe* current = nullptr;
  for (const std::string_view line : lines_of(text)) {
    std::string name, before, after;
    if (line.starts_with(' ') || line.starts_with('\t')) {
      if (current != nullptr)
        current->lines.emplace_back(strip(line).substr(strip(line).starts_with('@') ? 1 : 0));
    } else if (RE2::FullMatch(re2_text(line), kVariable, &before, &name, &after)) {
      out.variables.set(name, without_quotes(after));
      if (!before.empty()) out.exports += export_line(name, without_quotes(after));
    } else if (RE2::FullMatch(re2_text(line), kHead, &name, &before, &after)) {
      current = &(out.recipes[name] = {before, after, std::exchange(directory, "")});
    } else {
      RE2::FullMatch(re2_text(line), kFolder, &directory);
    }
  }
  return out;
}

std::optional<Expansion> just_recipe(Invocation call) {
  static const RE2 kDependency(R"((\([^)]*\)|[\w-]+))");
  call.folder = folder_with(call.top, call.folder, kJustfiles).value_or("");
  Justfile file = read_justfile(call.files());
  if (!file.recipes.contains(call.word(1))) return std::nullopt;
  const Justfile::Recipe& recipe = file.recipes[call.word(1)];
  std::size_t next = 2;
  for (const std::string& parameter : command_words(recipe.parameters)) {
    const std::size_t equals = parameter.find('=');
    const bool takes_all = parameter[0] == '*' || parameter[0] == '+';
    std::string value = takes_all ? call.rest(next) : call.word(next);
    if (value.empty() && equals != std::string::npos) value = without_quotes(parameter.substr(equals + 1));
    file.variables.set(strip(parameter.substr(0, equals), "*+$"), value);
    next = takes_all ? call.words.size() : next + 1;
  }
  Expansion out{.is_rare = true, .is_test = call.word(1) == "test"};
  re2::StringPiece rest = re2_text(recipe.dependencies);
  for (std::string one; RE2::FindAndConsume(&rest, kDependency, &one);)
    out.scripts.push_back({"just " + std::string(strip(one, "()")), call.folder});
  std::string script = file.exports;
  for (const std::string& line : recipe.lines)
    script += recipe.lines[0].starts_with("#") || contains(line, "#") || line.empty() ? line + "\n"
                                                                                      : "( " + line + " )\n";
  out.scripts.push_back(
      {with_template_values(script, file.variables), folder_after(call.folder, recipe.folder)});
  if (next < call.words.size()) out.scripts.push_back({"just" + call.rest(next), call.folder});
  return out;
}

std::vector<std::string> just_recipes(const FileTree& folder) {
  std::vector<std::string> commands;
  for (const auto& recipe : read_justfile(folder).recipes) commands.push_back("just " + recipe.first);
  return commands;
}

void add_task(const Invocation& call, std::string name, const std::string& arguments, Expansion& out) {
  Value file = parse_foreign_yaml(call.files().text(call.files().first(kTaskfiles)));
  std::string folder = call.folder, space;
  if (const Value included = member_at(member_at(file, "includes"), name.substr(0, name.find(':')));
      !included.is_null()) {
    const std::string path = folder_after(folder, included.string_or("taskfile", scalar_text(included)));
    file = parse_foreign_yaml(call.top.text(strip(path + call.top.in(path).first(kTaskfiles), "/")));
    folder = folder_after(folder, included.string_or("dir", ""));
    space = name.substr(0, name.find(':') + 1);
    name.erase(0, space.size());
  }
  const Value& task = member_at(member_at(file, "tasks"), name);
  Value values =
      Value::Map{{"CLI_ARGS", arguments}, {"ROOT_DIR", std::string(kTopInSandbox) + "/" + call.folder}};
  std::string exports;
  for (const Value& owner : {file, task}) {
    for (const auto& [key, value] : entries_at(owner, "vars")) {
      if (value.is_string()) values.set(key, with_template_values(value.as_string(), values));
    }
    for (const auto& [key, value] : entries_at(owner, "env"))
      exports += export_line(key, with_template_values(scalar_text(value), values));
  }
  folder = folder_after(folder, with_template_values(std::string(task.string_or("dir", "")), values));
  const auto add_call = [&](const Value& other) {
    out.scripts.push_back(
        {"task " + space + std::string(other.string_or("task", scalar_text(other))), call.folder});
  };
  for (const Value& other : list_at(task, "deps")) add_call(other);
  for (const Value& line : one_or_many(task.find("cmds") != nullptr ? member_at(task, "cmds") : task)) {
    if (line.find("task") != nullptr) add_call(line);
    out.scripts.push_back(
        {exports + with_template_values(std::string(line.string_or("cmd", scalar_text(line))), values),
         folder});
  }
}

std::optional<Expansion> taskfile_task(Invocation call) {
  for (const std::string& path : call.take_values("-d --dir")) call.folder = folder_after(call.folder, path);
  call.folder = folder_with(call.top, call.folder, kTaskfiles).value_or("");
  const std::string arguments = call.take_passed_on();
  Expansion out{.is_rare = true, .is_test = call.rest(1) == " test"};
  for (const std::string& name : call.operands()) add_task(call, name, arguments, out);
  return out.scripts.empty() ? std::nullopt : std::optional(out);
}

std::vector<std::string> taskfile_tasks(const FileTree& folder) {
  const Value file = parse_foreign_yaml(folder.text(folder.first(kTaskfiles)));
  std::vector<std::string> commands;
  for (const auto& task : entries_at(file, "tasks")) commands.push_back("task " + pasteable_word(task.first));
  return commands;
}

std::optional<Expansion> mise_task(Invocation call) {
  constexpr std::string_view kFiles = "mise.toml .mise.toml";
  call.folder = folder_with(call.top, call.folder, kFiles).value_or("");
  call.take_flag("run");
  const Value task =
      member_at(member_at(call.files().document(call.files().first(kFiles)), "tasks"), call.word(1));
  if (task.is_null()) return std::nullopt;
  Expansion out{.replaces = true};
  for (const Value& other : one_or_many(member_at(task, "depends")))
    out.scripts.push_back({"mise run " + scalar_text(other), call.folder});
  for (const Value& line : one_or_many(task.is_map() ? member_at(task, "run") : task))
    out.scripts.push_back(
        {with_template_values(scalar_text(line), {}), folder_after(call.folder, task.string_or("dir", ""))});
  return out;
}

}  // namespace

TaskRunner just_runner() { return {"just", just_recipe, just_recipes}; }
TaskRunner taskfile_runner() { return {"task", taskfile_task, taskfile_tasks}; }
TaskRunner mise_runner() { return {"mise", mise_task}; }

}  // namespace ez::languages::tasks
