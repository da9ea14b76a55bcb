// Makefiles: variables, simple conditions, includes, and rules with their prerequisites.
#include <algorithm>
#include <map>
#include <set>
#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/tasks/task_runners.h"
#include "languages/text.h"

namespace ez::languages::tasks {
namespace {

constexpr int kMaxMakeDepth = 8;
constexpr std::size_t kMaxMakeFiles = 20;
constexpr std::size_t kMaxMakeBytes = 1 << 20;  // of all texts that are expanded

class Makefile {
 public:
  Makefile(FileTree files, std::string folder, const std::string& name,
           std::map<std::string, std::string> given)
      : files_(std::move(files)), folder_(std::move(folder)), given_(std::move(given)) {
    given_["MAKE"] = "make";
    given_["CURDIR"] = given_["PWD"] = std::string(kTopInSandbox) + "/" + folder_ + ".";
    read(name.empty() ? files_.first("GNUmakefile makefile Makefile") : name);
  }

  [[nodiscard]] const std::vector<std::string>& targets() const { return targets_; }
  [[nodiscard]] std::string default_goal() {
    return variables_.contains(".DEFAULT_GOAL") || targets_.empty() ? filled("$(.DEFAULT_GOAL)")
                                                                    : targets_[0];
  }

  void add_recipes(const std::string& target, Expansion& out, int depth = 0) {
    const auto rule = rules_.find(target);
    if (rule == rules_.end() || depth > kMaxMakeDepth || (depth > 0 && files_.has(target)) ||
        !made_.insert(target).second)
      return;
    for (const std::string& name : command_words(filled(rule->second.prerequisites)))
      add_recipes(name, out, depth + 1);
    given_["@"] = target;
    std::string exports;
    for (const std::string& name : exported_) exports += export_line(name, filled("$(" + name + ")"));
    for (const std::string& written : rule->second.recipe) {
      const std::string line = filled(written);
      const std::size_t begin = line.find_first_not_of("@+- \t");
      if (begin != std::string::npos)
        out.scripts.push_back(
            {exports + line.substr(begin) + (line.find('-') < begin ? " || true" : ""), folder_});
    }
  }

 private:
  struct Rule {
    std::string prerequisites;
    std::vector<std::string> recipe;
  };

  void read(const std::string& path) {
    static const RE2 kContinued(R"((?ms)\\\r?\n\s*|^define .*?^endef)", RE2::Latin1);
    if (++read_files_ > kMaxMakeFiles) return;
    std::string text = files_.text(path);
    RE2::GlobalReplace(&text, kContinued, " ");
    std::string branches;  // for each open condition: (t)aken, (w)aiting or (d)one
    for (const std::string_view whole : lines_of(text)) {
      const std::string line(strip(whole.substr(0, whole.find('#'))));
      const std::string first = line.substr(0, line.find_first_of(" ("));
      const bool is_active = branches.find_first_not_of('t') == std::string::npos;
      if (whole.starts_with('\t') && !current_.empty()) {
        if (is_active) add_to_recipe(whole);
      } else if (is_listed("ifeq ifneq ifdef ifndef", first)) {
        branches += holds(line) ? 't' : 'w';
      } else if (first == "else" && !branches.empty()) {
        branches.back() = branches.back() != 'w' ? 'd' : holds(line) ? 't' : 'w';
      } else if (first == "endif" && !branches.empty()) {
        branches.pop_back();
      } else if (is_active && is_listed("include -include", first)) {
        for (const std::string& name : command_words(filled(line.substr(first.size())))) {
          if (!contains(name, ".env")) read(name);
        }
      } else if (is_active && !line.empty()) {
        read_definition(line);
      }
    }
  }

  bool holds(const std::string& line) {
    static const RE2 kEqual(R"(if(n?)eq *\((.*),(.*)\))"), kDefined(R"(if(n?)def +(\S+))");
    std::string negated, left, right;
    if (RE2::PartialMatch(line, kDefined, &negated, &left))
      return filled("$(" + left + ")").empty() != negated.empty();
    if (!RE2::PartialMatch(line, kEqual, &negated, &left, &right)) return line == "else";
    return (strip(filled(left)) == strip(filled(right))) == negated.empty();
  }

  void read_definition(const std::string& line) {
    static const RE2 kVariable(R"((export +|override +|)([\w.-]+)\s*([:?+!]*)=\s*(.*))", RE2::Latin1);
    static const RE2 kRule(R"(([^:=]+)::?([^=;]*)(?:;(.*))?)", RE2::Latin1);
    std::string before, name, sign, value;
    current_.clear();
    if (RE2::FullMatch(line, kVariable, &before, &name, &sign, &value)) {
      if (before.starts_with("export")) exported_.insert(name);
      if (sign == "?" && variables_.contains(name)) return;
      variables_[name] = sign == "+"   ? variables_[name] + " " + value
                         : sign == "!" ? "$(shell " + value + ")"
                                       : value;
    } else if (RE2::FullMatch(line, kRule, &name, &before, &value)) {
      current_ = command_words(filled(name));
      for (const std::string& target : current_) {
        if (!rules_.contains(target) && is_plain_path(target)) targets_.push_back(target);
        if (spend(before)) rules_[target].prerequisites += " " + before;
      }
      add_to_recipe(value);
    }
  }

  void add_to_recipe(std::string_view line) {
    for (const std::string& target : current_) {
      if (!spend(line)) return;
      rules_[target].recipe.emplace_back(line);
    }
  }

  bool spend(std::string_view text) { return (spent_ += text.size() + 1) <= kMaxMakeBytes; }

  std::string value_of(const std::string& name, int depth) {
    if (name == "$") return name;
    if (name.starts_with("shell ")) return "$(" + filled(name.substr(name.find(' ') + 1), depth) + ")";
    if (given_.contains(name)) return given_[name];
    if (variables_.contains(name)) return filled(variables_[name], depth);
    return is_alphanumeric_or(name, "_-") ? "" : std::string(kUnknownValue);
  }

  std::string filled(std::string_view text, int depth = 0) {
    if (depth > kMaxMakeDepth || !spend(text)) return std::string(kUnknownValue);
    std::string out;
    for (std::size_t at = 0; at < text.size(); ++at) {
      if (text[at] != '$' || at + 1 == text.size()) {
        out += text[at];
        continue;
      }
      const std::size_t begin = ++at;
      for (int open = 0; at < text.size(); ++at) {
        open += text[at] == '(' || text[at] == '{' ? 1 : text[at] == ')' || text[at] == '}' ? -1 : 0;
        if (open <= 0) break;
      }
      out += value_of(std::string(at == begin ? text.substr(at, 1) : text.substr(begin + 1, at - begin - 1)),
                      depth + 1);
    }
    return out;
  }

  FileTree files_;
  std::string folder_;
  std::map<std::string, std::string> given_,
      variables_{{"CC", "cc"}, {"CXX", "c++"}, {"RM", "rm -f"}, {"CI", "true"}};
  std::map<std::string, Rule> rules_;
  std::vector<std::string> targets_, current_;
  std::set<std::string> exported_, made_;
  std::size_t read_files_ = 0, spent_ = 0;
};

std::optional<Expansion> make_recipes(Invocation call) {
  for (const std::string& path : call.take_values("-C --directory"))
    call.folder = folder_after(call.folder, path);
  const std::vector<std::string> names = call.take_values("-f --file");
  std::map<std::string, std::string> given;
  std::vector<std::string> goals;
  for (const std::string& word : call.operands()) {
    const std::size_t equals = word.find('=');
    if (equals == std::string::npos) goals.push_back(word);
    if (equals != std::string::npos) given[word.substr(0, equals)] = word.substr(equals + 1);
  }
  Makefile file(call.files(), call.folder, names.empty() ? "" : names[0], given);
  if (goals.empty()) goals.push_back(file.default_goal());
  Expansion out{.is_test = goals.size() == 1 && is_listed("test check", goals[0])};
  for (const std::string& goal : goals) file.add_recipes(goal, out);
  return out.scripts.empty() ? std::nullopt : std::optional(out);
}

std::vector<std::string> make_targets(const FileTree& folder) {
  std::vector<std::string> commands = Makefile(folder, "", "", {}).targets();
  for (std::string& target : commands) target = "make " + target;
  return commands;
}

}  // namespace

TaskRunner make_runner() { return {"make gmake", make_recipes, make_targets}; }

}  // namespace ez::languages::tasks
