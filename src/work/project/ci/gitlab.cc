// GitLab CI. A job is one command, since its lines share a shell.
#include <algorithm>
#include <set>
#include "base/ascii.h"
#include "base/json.h"
#include "base/path_glob.h"
#include "base/re2_text.h"
#include "base/value_members.h"
#include "languages/commands.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/ci/expressions.h"
#include "project/ci/readers.h"

namespace ez::project {
namespace {

using languages::entries_at;
using languages::is_listed;
using languages::one_or_many;
using languages::scalar_text;

Value deeply_laid_over(const Value& base, const Value& over) {
  if (!base.is_map() || !over.is_map()) return over;
  Value::Map members = over.as_map();
  for (auto& member : members) member.second = deeply_laid_over(member_at(base, member.first), member.second);
  return laid_over(base, members);
}

// Whether a rule's `if` holds: true, false, or kCiUnknown.
Value gitlab_condition(std::string text, bool in_merge_request) {
  static const RE2 kOfTag(R"(\$CI_COMMIT_TAG *=~ */(?:\\.|[^/])*/\w*)"),
      kMatch(R"([=!]~ */(?:\\.|[^/])*/\w*)"), kVariable(R"(\$\{?(\w+)\}?)");
  RE2::GlobalReplace(&text, kOfTag, "false");
  RE2::GlobalReplace(&text, kMatch, "== unknown");
  RE2::GlobalReplace(&text, kVariable, R"(\1)");
  std::ranges::replace(text, '"', '\'');
  return resolve_expressions(
      "${{ !!(" + text + ") }}",
      Value::Map{{"CI_PIPELINE_SOURCE", in_merge_request ? "merge_request_event" : "push"},
                 {"CI_COMMIT_BRANCH", in_merge_request ? "" : "change"},
                 {"CI_COMMIT_REF_NAME", "change"},
                 {"CI_DEFAULT_BRANCH", "main"},
                 {"CI_COMMIT_TAG", ""}});
}

bool starts_by_itself(const Value& rule) {
  return !is_listed("never manual on_failure", rule.string_or("when", ""));
}

class GitlabReader {
 public:
  explicit GitlabReader(const languages::FileTree& tree) : tree_(tree) {}

  std::vector<CiJob> read() {
    all_ = with_includes(kFile);
    Value defaults;
    for (const char* key : {"before_script", "services"}) defaults.set(key, member_at(all_, key));
    defaults = laid_over(defaults, member_at(all_, "default"));
    std::vector<CiJob> jobs;
    for (const auto& [name, written] : all_.as_map()) {
      if (name.starts_with('.') || is_listed("default variables workflow pages", name)) continue;
      Value job = extended(written, 0);
      if (member_at(job, "inherit").bool_or("default", true)) job = laid_over(defaults, job);
      if (job.find("script") == nullptr || !checks_changes(job)) continue;
      const Value::List& matrix = list_at(member_at(job, "parallel"), "matrix");
      if (matrix.empty()) add_ci_job(jobs, job_of(name, job, {}));
      for (const Value& axes : matrix) {
        if (!axes.is_map() || steps_ > kMaxCiSteps) continue;
        for (const Value& row : matrix_product(axes.as_map())) add_ci_job(jobs, job_of(name, job, row));
      }
    }
    if (steps_ > kMaxCiSteps || read_.size() >= kMaxCiFiles) add_unread_jobs(jobs);
    return jobs;
  }

 private:
  static constexpr const char* kFile = ".gitlab-ci.yml";

  Value with_includes(const std::string& path) {
    Value merged = Value::Map();
    if (!tree_.has(path) || read_.size() >= kMaxCiFiles || !read_.insert(path).second) return merged;
    const Value own = languages::parse_foreign_yaml(tree_.text(path));
    for (const Value& entry : one_or_many(member_at(own, "include"))) {
      const std::string local(
          strip(languages::folder_after("", strip(entry.string_or("local", scalar_text(entry)), "/")), "/"));
      merged = deeply_laid_over(merged, with_includes(local));
      if (!languages::contains(local, "*") || read_.size() >= kMaxCiFiles || !read_.insert(local).second)
        continue;
      for (const std::string& file : tree_.files("", "ml")) {
        if (matches_glob(local, file)) merged = deeply_laid_over(merged, with_includes(file));
      }
    }
    return own.is_map() ? deeply_laid_over(merged, own) : merged;
  }

  Value extended(const Value& job, int depth) {
    Value base = Value::Map();
    if (!job.is_map() || depth > kMaxCiNesting || ++steps_ > kMaxCiSteps) return base;
    for (const Value& name : one_or_many(member_at(job, "extends")))
      base = deeply_laid_over(base, extended(member_at(all_, scalar_text(name)), depth + 1));
    return deeply_laid_over(base, job);
  }

  // Without nested lists and references.
  Value::List items(const Value& value, int depth = 0) {
    if (depth > 2 * kMaxCiNesting || ++steps_ > kMaxCiSteps) return {};
    if (!value.is_list()) return one_or_many(value);
    const Value::List& list = value.as_list();
    if (list.size() > 1 && list[0] == Value("!reference")) {
      Value target = member_at(all_, scalar_text(list[1]));
      if (target.is_map()) target = extended(target, 0);
      for (std::size_t i = 2; i < list.size(); ++i) target = Value(member_at(target, scalar_text(list[i])));
      return items(target, depth + 1);
    }
    Value::List flat;
    for (const Value& item : list) std::ranges::move(items(item, depth + 1), std::back_inserter(flat));
    return flat;
  }

  bool checks_changes(const Value& job) {
    static const RE2 kOtherSystem("(?i)windows|macos");
    if (job.find("release") != nullptr || !starts_by_itself(job) || job.string_or("stage", "") == "deploy" ||
        RE2::PartialMatch(to_json(member_at(job, "tags")), kOtherSystem))
      return false;
    const Value& only = member_at(job, "only");
    const Value::List refs = items(only.is_map() ? member_at(only, "refs") : only);
    const auto is_other_event = [](const Value& ref) {
      return is_listed("tags schedules web triggers api pipelines", scalar_text(ref));
    };
    if (!refs.empty() && std::ranges::all_of(refs, is_other_event)) return false;
    const Value::List rules = items(member_at(job, "rules"));
    for (const bool in_merge_request : {true, false}) {
      for (const Value& rule : rules) {
        const Value holds = gitlab_condition(std::string(rule.string_or("if", "true")), in_merge_request);
        if (holds != Value(false) && starts_by_itself(rule)) return true;
        if (holds == Value(true) && rule.find("changes") == nullptr) break;
      }
    }
    return rules.empty();
  }

  // A variable that the files do not define is the server's.
  static Value filled(const Value& written) {
    Value::Map variables = written.as_map();
    for (auto& one : variables)
      one.second = scalar_text(one.second.is_map() ? member_at(one.second, "value") : one.second);
    for (int round = 0; round < 2; ++round) {
      const Value known = laid_over(variables, Value::Map{{"CI_PROJECT_DIR", languages::kTopInSandbox}});
      for (auto& one : variables) one.second = languages::fill_variables(one.second.as_string(), known);
    }
    for (auto& one : variables) {
      const std::string text = one.second.as_string();
      if (languages::contains(text, "$"))
        one.second =
            languages::contains(text, "CI_") || languages::contains(text, "/") ? kCiUnknown : kCiSecret;
    }
    return variables;
  }

  CiJob job_of(const std::string& name, const Value& job, const Value& row) {
    const Value variables =
        filled(laid_over(laid_over(member_at(all_, "variables"), member_at(job, "variables")), row));
    CiJob out{kFile, name, known_variables(variables)};
    for (const Value& service : items(member_at(job, "services"))) {
      const std::string image =
          languages::fill_variables(service.string_or("name", scalar_text(service)), variables);
      std::string host(service.string_or("alias", image));
      host.resize(std::min(host.size(), host.find_first_of(":, ")));
      std::ranges::replace(host, '/', '-');
      out.services.push_back(
          {host, image, known_variables(filled(laid_over(variables, member_at(service, "variables"))))});
    }
    CiCommand& command = out.commands.emplace_back();
    for (const char* key : {"before_script", "script"}) {
      for (const Value& line : items(member_at(job, key))) {
        if (command.script.size() < (1 << 16))
          command.script += languages::fill_variables(scalar_text(line), row) + "\n";
      }
    }
    for (const char* key : {"secrets", "id_tokens"}) {
      for (const auto& secret : entries_at(job, key)) command.secrets.push_back(secret.first);
    }
    for (const auto& own : entries_at(job, "variables")) {
      if (member_at(variables, own.first) == Value(kCiSecret)) command.secrets.push_back(own.first);
    }
    command.may_fail = job.bool_or("allow_failure", false);
    return unless_deployed(job, std::move(out));
  }

  const languages::FileTree& tree_;
  Value all_;
  std::set<std::string> read_;
  std::size_t steps_ = 0;
};

}  // namespace

std::vector<CiJob> read_gitlab_ci(const languages::FileTree& tree) { return GitlabReader(tree).read(); }

}  // namespace ez::project
