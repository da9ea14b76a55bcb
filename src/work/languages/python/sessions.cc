#include "languages/python/sessions.h"
#include <algorithm>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "base/split.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/manifests.h"
#include "languages/python/packages.h"
#include "languages/text.h"
#include "languages/toolchain.h"

namespace ez::languages::python {
namespace {

constexpr std::size_t kMaxToxEnvironments = 20;

// The placeholders of tox, Hatch and PDM.
std::string with_placeholders(std::string text, const std::string& arguments) {
  static const RE2 kRoot(R"(\{(?:toxinidir|tox_root|root)\})");
  RE2::GlobalReplace(&text, kRoot, ".");
  return fill_between(text, "{", "}", [&](const std::string& inner) -> std::string {
    const std::string name = inner.substr(0, inner.find(':'));
    const std::string fallback = name == inner ? "" : inner.substr(name.size() + 1);
    if (is_listed("posargs args", name)) return arguments.empty() ? fallback : arguments;
    if (name == "env" && contains(fallback, ":")) return fallback.substr(fallback.find(':') + 1);
    if (is_listed("envpython env_python", name)) return "python";
    if (is_listed("envbindir env_bin_dir", name)) return ".venv/bin";
    return name == "/" ? name : name == "tty" ? "" : std::string(kUnknownValue);
  });
}

// Those lines of a setting whose conditions hold for that environment.
std::vector<std::string> tox_lines(const std::string& ini, const std::string& name, const char* key) {
  static const RE2 kContinued(R"(\\\r?\n\s*)"), kCondition(R"(([\w!,.{}-]+): +(.*))");
  std::string value = ini_value(ini, "testenv:" + RE2::QuoteMeta(name), key);
  if (value.empty()) value = ini_value(ini, "testenv", key);
  RE2::GlobalReplace(&value, kContinued, " ");
  std::vector<std::string> lines;
  for (const std::string_view written : lines_of(strip(value, "="))) {
    std::string line(strip(written)), factors;
    if (RE2::FullMatch(re2_text(strip(written)), kCondition, &factors, &line) &&
        std::ranges::any_of(words_of(factors, "!,{}"), [&](std::string_view one) {
          return contains(name, one);
        }) == factors.starts_with('!'))
      continue;
    if (!line.empty() && line[0] != '#' && line[0] != '-') lines.push_back(line);
  }
  return lines;
}

// The installed package is the one in the tree. `top` leads there from the folder of the command.
std::string with_tox_folders(std::string text, const FileTree& files, const std::string& top) {
  static const RE2 kRoot(R"(\{(?:toxinidir|tox_root)\})"), kPackages(R"(\{env_?site_?packages_?dir\})");
  RE2::GlobalReplace(&text, kRoot, top);
  RE2::GlobalReplace(&text, kPackages, files.has("src/") ? top + "/src" : top);
  return text;
}

TaskScript tox_ini_script(const FileTree& files, const std::string& ini, const std::string& name,
                          const std::string& arguments) {
  TaskScript out;
  for (const std::string& line : tox_lines(ini, name, "change_?dir"))
    out.folder = folder_after("", with_placeholders(line, ""));
  // A folder that tox makes only keeps the sources from being imported in place of the installed package.
  if (!files.has(out.folder)) out.folder.clear();
  std::string top = out.folder.empty() ? "." : "..";
  for (auto depth = std::ranges::count(out.folder, '/'); depth > 1; --depth) top += "/..";
  const auto filled = [&](std::string_view text, const std::string& given) {
    return with_placeholders(with_tox_folders(std::string(text), files, top), given);
  };
  for (const std::string& line : tox_lines(ini, name, "set_?env")) {
    const std::size_t equals = line.find('=');
    out.text +=
        export_line(std::string(strip(line.substr(0, equals))), filled(strip(line.substr(equals + 1)), ""));
  }
  for (const std::string& line : tox_lines(ini, name, "commands")) out.text += filled(line, arguments) + "\n";
  return out;
}

TaskScript tox_toml_script(const Value& settings, const std::string& name, const std::string& arguments) {
  const Value& own = member_at(member_at(settings, "env"), name);
  TaskScript out;
  for (const Value& command :
       list_at(own.find("commands") != nullptr ? own : member_at(settings, "env_run_base"), "commands")) {
    for (const Value& entry : one_or_many(command)) {
      for (const Value& word : one_or_many(entry.is_map() ? member_at(entry, "default") : entry)) {
        const std::string text = scalar_text(word);
        out.text += (contains(text, "{") || !contains(text, " ") ? with_placeholders(text, arguments)
                                                                 : pasteable_word(text)) +
                    " ";
      }
    }
    out.text += "\n";
  }
  return out;
}

// In TOML and as INI text.
std::pair<Value, std::string> tox_settings(const FileTree& files) {
  const Value toml = files.has("tox.toml") ? files.document("tox.toml")
                                           : setting_at(files.document("pyproject.toml"), "tool.tox");
  return {toml, std::string(toml.string_or("legacy_tox_ini", files.text(files.first("tox.ini setup.cfg"))))};
}

// Those of a list such as "lint, py{311,312}-unit". None if they are too many.
std::vector<std::string> tox_names(std::string list) {
  constexpr std::size_t kMaxNames = 1000;
  static const RE2 kComment("#.*"), kEntry(R"(((?:[^\s,={]|\{[^}]*\})+))"),
      kChoice(R"((.*?)\{([^}]*)\}(.*))");
  RE2::GlobalReplace(&list, kComment, "");
  std::vector<std::string> open, names;
  re2::StringPiece rest = re2_text(list);
  for (std::string entry; RE2::FindAndConsume(&rest, kEntry, &entry);) open.push_back(entry);
  std::ranges::reverse(open);
  while (!open.empty()) {
    std::string entry = std::move(open.back()), before, choices, after;
    open.pop_back();
    if (open.size() + names.size() + entry.size() > kMaxNames) return {};
    if (!RE2::FullMatch(entry, kChoice, &before, &choices, &after)) {
      names.push_back(entry);
      continue;
    }
    const std::vector<std::string> all = split_between(choices, ',');
    for (auto one = all.rbegin(); one != all.rend(); ++one)
      open.push_back(before + std::string(strip(*one)) + after);
  }
  return names;
}

std::vector<std::string> take_tox_lists(Invocation& call) {
  std::vector<std::string> lists = call.take_values("-e -f");
  for (const std::string& word : call.words) {
    if (word.starts_with("-e")) lists.push_back(word.substr(2));
  }
  return lists;
}

std::optional<Expansion> tox_commands(Invocation call) {
  const FileTree files = call.files();
  const auto [toml, ini] = tox_settings(files);
  const std::string arguments = call.take_passed_on();
  Expansion out{.replaces = true};
  if (call.take_flag("--notest")) return out;
  std::vector<std::string> lists = take_tox_lists(call);
  if (lists.empty()) {
    lists = texts_at(toml, "env_list");
    static const RE2 kVersionKey(R"(\S+:)");
    std::string of_ci = ini_value(ini, "gh-actions", "python");  // tox-gh-actions runs only these
    RE2::GlobalReplace(&of_ci, kVersionKey, "");
    const std::string usual = ini_value(ini, "tox", "env_?list");
    lists.insert(lists.begin(), "py " + (of_ci.empty() || contains(usual, "-") ? usual : of_ci));
  }
  for (const std::string& list : lists) {
    for (const std::string_view name : words_of(list, "=, \t\r\n")) {
      if (out.scripts.size() == kMaxToxEnvironments) return out;
      out.scripts.push_back(contains(ini, "[testenv")
                                ? tox_ini_script(files, ini, std::string(name), arguments)
                                : tox_toml_script(toml, std::string(name), arguments));
      out.scripts.back().folder = folder_after(call.folder, out.scripts.back().folder);
    }
  }
  return out;
}

// The calls of session.run(), with their literal arguments.
std::string nox_script(const std::string& body) {
  static const RE2 kRun(R"((?m)^\s*\w+\.run\(((?:[^()]|\([^()]*\))*)\))");
  static const RE2 kArgument(R"(((?:"[^"]*"|'[^']*'|\([^()]*\)|\{[^{}]*\}|[^,])+))"),
      kKeyword(R"(^\w+ *=|^\*.*args|^$)");
  std::string script;
  re2::StringPiece rest = re2_text(body);
  for (std::string call; RE2::FindAndConsume(&rest, kRun, &call); script += "\n") {
    re2::StringPiece arguments = re2_text(call);
    for (std::string written; RE2::FindAndConsume(&arguments, kArgument, &written);) {
      const std::string text(strip(written));
      if (RE2::PartialMatch(text, kKeyword)) continue;
      const bool is_literal = text[0] == '"' || text[0] == '\'';
      script += (!is_literal                                           ? std::string(kUnknownValue)
                 : is_alphanumeric_or(without_quotes(text), "-_=./:,") ? without_quotes(text)
                                                                       : text) +
                " ";
    }
  }
  return script;
}

std::optional<Expansion> nox_commands(Invocation call) {
  static const RE2 kSession(R"((?m)^@(?:nox\.)?session((?s:.*?))^def (\w+)(.*(?:\n(?:[ \t\r)].*|$))*))");
  const std::string file = call.files().text("noxfile.py");
  call.take_passed_on();
  call.take_values("-p --python -db --force-python -t --tags");
  std::vector<std::string> wanted = call.take_values("-s -e --session --sessions");
  std::ranges::move(call.operands(), std::back_inserter(wanted));
  const std::string defaults = captured(file, R"(options\.sessions *= *[\[(]([^\])]*))");
  if (wanted.empty()) {
    for (const std::string_view name : words_of(defaults, "\"', \n")) wanted.emplace_back(name);
  }
  Expansion out{.replaces = true};
  re2::StringPiece rest = re2_text(file);
  for (std::string options, name, body; RE2::FindAndConsume(&rest, kSession, &options, &name, &body);) {
    if (const std::string own = captured(options, R"(\bname=["']([^"']+))"); !own.empty()) name = own;
    const auto names_it = [&](const std::string& one) {
      return one == name || one.starts_with(name + "-") || one.starts_with(name + "(");
    };
    if (wanted.empty() ? !contains(options, "default=False") : std::ranges::any_of(wanted, names_it))
      out.scripts.push_back({nox_script(body), call.folder});
  }
  return out;
}

// Hatch, PDM, Poe and taskipy. A name that is no task is a program.
std::optional<Expansion> pyproject_task(Invocation call) {
  const std::string runner = call.word(0);
  if (runner == "hatch" && call.word(1) == "test") return Expansion{{{"pytest", call.folder}}, true};
  const bool runs = call.take_flag("run");
  const std::string space = runner == "hatch" ? call.word(1).substr(0, call.word(1).find(':') + 1) : "";
  const std::string name = call.word(1).substr(space.size());
  const std::string table =
      runner == "hatch"
          ? "hatch.envs." + (space.empty() ? "default" : std::string(strip(space, ":"))) + ".scripts"
      : runner == "pdm" ? "pdm.scripts"
      : runner == "poe" ? "poe.tasks"
                        : "taskipy.tasks";
  const Value tasks = setting_at(call.files().document("pyproject.toml"), "tool." + table);
  Value task = member_at(tasks, name);
  if (task.is_null() && !runs) return std::nullopt;
  if (task.is_null()) return Expansion{{{name + call.rest(2), call.folder}}, true};
  for (const char* key : {"cmd", "shell", "composite", "sequence"}) {
    if (task.find(key) != nullptr) task = Value(member_at(task, key));
  }
  Expansion out{.replaces = true};
  for (const Value& entry : one_or_many(task)) {
    const std::string line =
        with_placeholders(std::string(entry.string_or("cmd", scalar_text(entry))), call.rest(2));
    const std::string first = line.substr(0, line.find(' '));
    out.scripts.push_back(
        {first != name && tasks.find(first) != nullptr ? runner + " run " + space + line : line,
         call.folder});
  }
  return out;
}

std::vector<std::string> default_sessions(const FileTree& folder) {
  if (folder.has("noxfile.py")) return {"nox"};
  if (folder.has_any("tox.ini tox.toml") || folder.says("pyproject.toml", R"(^\[tool\.tox)")) return {"tox"};
  return {};
}

}  // namespace

std::string made_tox_environments(const std::filesystem::path& top) {
  std::vector<std::string> names;
  for (const std::filesystem::path& folder : entries_of_folder(top / ".tox")) {
    const std::string name = folder.filename();
    if (is_alphanumeric_or(name, "._-") && is_present(folder / "pyvenv.cfg")) names.push_back(name);
  }
  std::ranges::sort(names);
  return join_texts(names, " ");
}

std::optional<ToxRun> offline_tox_run(const FileTree& folder, const std::string& line,
                                      const std::string& variable) {
  const std::string made = folder.text(kMadeToxEnvironments);
  if (made.empty()) return std::nullopt;
  Invocation call{folder, "", command_words(captured(line, R"(^(?:.*[ /])?(tox(?: .*)?)$)"))};
  if (call.words.empty()) return std::nullopt;
  call.take_passed_on();
  if (call.take_flag("-f -m -c -r --conf --recreate --workdir --installpkg")) return std::nullopt;
  std::string list = join_texts(take_tox_lists(call), ",");
  if (list.empty()) list = without_quotes(captured(line, R"(\bTOXENV=(\S+))"));
  ToxRun run{"", "", !list.empty()};
  const auto [toml, ini] = tox_settings(folder);
  for (const std::string& other : {variable, ini_value(ini, "tox", "env_?list"),
                                   join_texts(texts_at(toml, "env_list"), ","), std::string("py")}) {
    if (list.empty()) list = other;
  }
  for (const std::string& name : tox_names(list)) {
    std::string& names = is_listed(made, name) ? run.made : run.missing;
    names += (names.empty() ? "" : ",") + name;
  }
  if (run.made.empty() || (run.is_named && !run.missing.empty())) return std::nullopt;
  return run;
}

std::vector<TaskRunner> session_runners() {
  return {
      {"tox", tox_commands, default_sessions}, {"nox", nox_commands}, {"hatch pdm poe task", pyproject_task}};
}

}  // namespace ez::languages::python
