#include "project/needs.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "base/shell_word.h"
#include "base/value_members.h"
#include "languages/foreign_yaml.h"
#include "languages/text.h"
#include "project/needs/compose.h"
#include "project/needs/job_servers.h"
#include "project/needs/migrations.h"
#include "project/needs/settings.h"
#include "project/product_guess.h"

namespace ez::project {
namespace {

constexpr std::size_t kMaxLearnedFiles = 16;
constexpr std::size_t kMaxNeedsFolders = 12;
constexpr std::size_t kMaxStepExportBytes = 4096;

// A job up to its last check.
struct TracedJob {
  const CiJob* job;
  Value variables;  // at its first tests
  std::vector<TracedLine> lines{};
  std::size_t lines_to_tests = 0;  // up to the end of the step with its first tests
  TracedCalls checks{};
  std::map<const CiCommand*, Value> of_blocks{};  // their variables
  bool has_tests = false;
  bool tests_in_container = false;
};

void read_github_env(const std::string& script, Value& variables) {
  static const RE2 kLine(R"re((?m)^echo +["']?(\w+)=([^`\n]*?)["']? *>> *"?\$\{?GITHUB_ENV)re");
  re2::StringPiece rest(script);
  for (std::string name, value; RE2::FindAndConsume(&rest, kLine, &name, &value);)
    variables.set(name, languages::fill_variables(value, variables));
}

// " A=b" for each that a command needs beyond `common`.
std::string assignments_beyond(const Value& variables, const Value& common) {
  std::string text;
  for (const auto& [name, value] : variables.as_map()) {
    if (text.size() < kMaxStepExportBytes && value != member_at(common, name) &&
        is_project_variable(name, value.as_string()))
      text += " " + name + "=" + pasteable_word(value.as_string());
  }
  return text;
}

TracedJob trace_job(CommandTracer& tracer, const CiJob& job) {
  static const RE2 kTestsInside(R"(compose\b.* (run|exec|--exit-code-from)\b.*(test|spec|unit))");
  Value of_job = Value::Map(job.env.begin(), job.env.end());
  for (const char* name : {"GITHUB_WORKSPACE", "CI_PROJECT_DIR"}) of_job.set(name, languages::kTopInSandbox);
  for (const auto& [name, value] : job.env) of_job.set(name, languages::fill_variables(value, of_job));
  TracedJob out{&job, of_job};
  std::size_t checked_lines = 0;
  for (const CiCommand& command : job.commands) {
    Value variables = Value::Map(command.env.begin(), command.env.end());
    add_missing_variables(variables, of_job);
    for (const std::string& name : command.secrets) variables.set(name, kCiSecret);
    out.of_blocks[&command] = variables;
    const TracedCalls calls =
        tracer.trace(command.script, languages::folder_after("", command.folder), variables);
    const std::string own = assignments_beyond(variables, of_job);
    for (TracedLine line : tracer.lines()) {
      if (!own.empty()) line.exported.insert(0, own.substr(1) + " ");
      out.tests_in_container = out.tests_in_container || RE2::PartialMatch(line.text, kTestsInside);
      out.lines.push_back(std::move(line));
    }
    if (!out.has_tests) out.lines_to_tests = out.lines.size();
    for (const TracedCall& call : calls) {
      if (!is_check(call.role)) continue;
      out.checks.push_back(call);
      checked_lines = out.lines.size();
      if (call.role == languages::ToolRole::kTest && !std::exchange(out.has_tests, true))
        out.variables = variables;
    }
    read_github_env(command.script, of_job);
  }
  if (out.has_tests) out.lines.resize(checked_lines);
  return out;
}

struct LearnedStep {
  orchestration::PartStep* step;
  const CiCommand* block;  // null: no job runs it
};

class NeedsLearner {
 public:
  NeedsLearner(const FileTree& tree, const StepBlocks& blocks, orchestration::Environment& out)
      : tree_(tree), out_(out), tracer_(tree) {
    if (!out.parts) return;
    for (orchestration::ProjectPart& part : *out.parts) {
      const std::string folder = languages::folder_after("", part.folder);
      if (folders_.size() < kMaxNeedsFolders) folders_.insert(folder);
      for (orchestration::PartStep& step : part.steps) steps_.push_back({&step, blocks.at(steps_.size())});
    }
  }

  void learn(const std::vector<CiJob>& jobs) {
    for (const CiJob& job : jobs) jobs_.push_back(trace_job(tracer_, job));
    const std::vector<TracedJob*> testing = testing_jobs();
    for (TracedJob* job : testing) take_job(*job);
    for (const TracedJob& job : jobs_) {
      const auto is_own = [&](const LearnedStep& one) { return job.of_blocks.contains(one.block); };
      if (!job.has_tests && std::ranges::any_of(steps_, is_own)) take_copies(job);
    }
    if (testing.empty() || (servers_.database() == nullptr && installation_migrates())) {
      take_development_setup();
    } else {
      servers_.read_clients(file_settings(), LearnedServers::Trust::kHint);
    }
    for (TracedJob* job : testing) take_migrations(*job);
    write();
  }

 private:
  static bool is_suite(const LearnedStep& one) { return one.step->kind == orchestration::StepKind::kTest; }

  // Those whose tests are steps of the project. Without any, the one that comes closest.
  std::vector<TracedJob*> testing_jobs() {
    std::vector<TracedJob*> found;
    for (TracedJob& job : jobs_) {
      const auto is_own = [&](const auto& one) { return is_suite(one) && job.of_blocks.contains(one.block); };
      if (std::ranges::any_of(steps_, is_own)) found.push_back(&job);
    }
    const bool has_suites = !found.empty();
    const auto rank = [](const TracedJob& job) {
      return (job.has_tests || job.tests_in_container ? 2 : 0) + (job.job->services.empty() ? 0 : 1);
    };
    const auto best = std::ranges::max_element(jobs_, {}, rank);
    if (found.empty() && best != jobs_.end() && rank(*best) > 0) found.push_back(&*best);
    // A part that CI tests in a container, or by a tool that ez does not know, has a step by other rules.
    const auto is_guessed = [&](const auto& step) { return is_suite(step) && step.block == nullptr; };
    const auto other = std::ranges::find_if(jobs_, [&](TracedJob& job) {
      return (job.tests_in_container || !job.job->services.empty()) && std::ranges::count(found, &job) == 0;
    });
    if (has_suites && other != jobs_.end() && std::ranges::any_of(steps_, is_guessed))
      found.push_back(&*other);
    return found;
  }

  // Null: no job runs it.
  [[nodiscard]] const Value* variables_of(const LearnedStep& step) const {
    for (const TracedJob& job : jobs_) {
      if (job.of_blocks.contains(step.block)) return &job.of_blocks.at(step.block);
    }
    return nullptr;
  }

  // " A" for each common variable that the CI gives only to other suites. It might switch tests off.
  [[nodiscard]] std::string names_of_others(const Value& own, const Value& common) const {
    std::string names;
    for (const auto& variable : common.as_map()) {
      const auto has_it = [&](const LearnedStep& one) {
        return one.block != nullptr && variables_of(one)->find(variable.first) != nullptr;
      };
      if (own.find(variable.first) == nullptr && std::ranges::any_of(steps_, has_it))
        names += " " + variable.first;
    }
    return names;
  }

  void take_job(TracedJob& job) {
    read_job_servers(tree_, *job.job, job.lines, job.variables, servers_);
    servers_.read_clients(job.variables, LearnedServers::Trust::kExact);
    for (const auto& check : job.checks) {
      Value given = Value::Map();  // before the command, or exported by its script
      for (const std::string& word : languages::command_words(check.command))
        add_missing_variables(given, dotenv_variables(word));
      if (!given.as_map().empty()) servers_.read_clients(given, LearnedServers::Trust::kExact);
    }
    add_missing_variables(variables_, job.variables);
    take_copies(job);
  }

  void take_migrations(TracedJob& job) {
    orchestration::Service* database = servers_.database();
    if (database == nullptr || !database->migrate.empty()) return;
    job.lines.resize(job.lines_to_tests);
    database->migrate = migrations_among(tree_, job.lines, *database);
  }

  void add_copy(const std::string& path, const std::string& example) {
    const bool is_new =
        std::ranges::none_of(out_.files, [&](const auto& file) { return file.first == path; });
    const std::string folder = path.substr(0, path.rfind('/') + 1);  // a new one is the output of a build
    if (is_new && (folder.empty() || tree_.has(folder)) && tree_.has(example) && !tree_.has(path) &&
        !path.empty() && !path.starts_with("..") && !languages::contains("/" + path, "/.git") &&
        languages::is_plain_path("x" + path + example) && out_.files.size() < kMaxLearnedFiles)
      out_.files.emplace_back(path, example);
  }

  void take_copies(const TracedJob& job) {
    static const RE2 kCopy(R"re(^(?:cp|mv|ln)(?: -\S+)* ["']?([^\s"']+)["']? ["']?([^\s"']+)["']?$)re");
    static const RE2 kPhpCopy(R"re(\bcopy\('([^']+)', *'([^']+)'\))re");
    static const RE2 kBraces(R"((\S*)\{([^\s,]*),([^\s}]*)\}(\S*))");
    for (const TracedLine& line : job.lines) {
      std::string text = line.text, from, to;
      RE2::Replace(&text, kBraces, R"(\1\2\4 \1\3\4)");
      if (!RE2::PartialMatch(text, kCopy, &from, &to) && !RE2::PartialMatch(text, kPhpCopy, &from, &to))
        continue;
      const std::string folder = languages::folder_after(line.folder, to);
      if (const std::string_view name = languages::file_name(from); name.starts_with('*')) {
        const std::string source =
            languages::folder_after(line.folder, from.substr(0, from.size() - name.size()));
        for (const std::string& file : tree_.in(source).files("", name.substr(1))) {
          if (!file.starts_with('.') && file.find('/') == file.npos)
            add_copy(path_from(line.folder, to + "/" + file), source + file);
        }
        continue;
      }
      if (folder.empty() || to.ends_with('/') || tree_.has(folder))
        to += "/" + std::string(languages::file_name(from));
      add_copy(path_from(line.folder, to), path_from(line.folder, from));
    }
  }

  bool installation_migrates() {
    return std::ranges::any_of(folders_, [this](const std::string& folder) {
      const Value script =
          languages::setting_at(tree_.document(folder + "package.json"), "scripts.postinstall");
      return !tracer_.trace(languages::scalar_text(script), folder, Value::Map()).empty() &&
             std::ranges::any_of(tracer_.lines(), is_migration);
    });
  }

  // Variables win over files.
  [[nodiscard]] Value file_settings() const {
    Value all = variables_;
    for (const auto& file : out_.files) add_missing_variables(all, settings_in(tree_, file.second));
    for (const std::string& folder : folders_) {
      add_missing_variables(all, committed_settings(tree_.in(folder)));
    }
    return all;
  }

  // The variables with which the project's own container finds the servers.
  Value take_compose(const std::string& folder) {
    Value addresses = Value::Map();
    for (const std::vector<std::string>& files : development_compose_files(tree_, folder)) {
      const std::vector<ComposeContainer> all = read_compose(tree_, files, Value::Map());
      if (std::ranges::all_of(all, [](const auto& one) { return server_kind_named(one.image).empty(); }))
        continue;
      for (const ComposeContainer& one : all) {
        if (!one.is_project) servers_.add_container(one);
        if (one.is_project) add_missing_variables(addresses, one.env);
      }
      break;
    }
    return addresses;
  }

  void take_development_setup() {
    static const RE2 kAddress("(^|_)(DB|DATABASE|DATASOURCE|PG[A-Z]*|POSTGRES|MYSQL|REDIS|BROKER|SMTP)(_|$)");
    Value of_container = Value::Map();
    for (const std::string& folder : folders_) {
      add_missing_variables(of_container, take_compose(folder));
      for (const auto& [path, example] : example_settings(tree_.in(folder))) {
        // In a library, a placeholder for a key switches on the tests that call its vendor.
        if (!tree_.says(folder + example, R"(^\w*(API_KEY|TOKEN)=["']?[^\s"'])") ||
            servers_.database() != nullptr || guess_product(tree_))
          add_copy(folder + path, folder + example);
      }
    }
    const Value of_files = file_settings();
    for (const auto& [name, value] : of_container.as_map()) {
      if (RE2::PartialMatch(name, kAddress) && languages::scalar_text(member_at(of_files, name)).empty())
        variables_.set(name, value);
    }
    Value settings = file_settings();
    if (languages::is_listed("postgres mysql", server_kind_named(settings.string_or("DB_ADAPTER", ""))))
      add_missing_variables(settings, Value::Map{{"DB_HOST", "localhost"}});
    servers_.read_clients(settings, LearnedServers::Trust::kSource);
    orchestration::Service* database = servers_.database();
    if (database == nullptr || installation_migrates()) return;
    for (const std::string& folder : folders_) {
      if (database->migrate.empty()) database->migrate = usual_migrations(tree_, folder);
    }
  }

  // The address of a server that is not there would switch on the tests that need it.
  [[nodiscard]] Value usable(const Value& variables) const {
    Value::Map kept = variables.as_map();
    std::erase_if(kept, [this](const auto& one) {
      const auto names = [&](const std::string& image) {
        return contains_ignoring_case(one.first, image) && contains_ignoring_case(one.first, "TEST");
      };
      return !is_project_variable(one.first, one.second.as_string()) ||
             std::ranges::any_of(servers_.unavailable(), names);
    });
    kept.resize(std::min(kept.size(), orchestration::kMaxEnvironmentVariables));
    return kept;
  }

  void write() {
    out_.services = servers_.services();
    const Value common = usable(variables_);
    for (const auto& [name, value] : common.as_map()) out_.env.emplace_back(name, value.as_string());
    constexpr std::string_view kInitdb = "POSTGRES_INITDB_ARGS";
    const bool has_room =
        common.find(kInitdb) == nullptr && out_.env.size() < orchestration::kMaxEnvironmentVariables;
    if (has_room && !servers_.locale_options().empty())
      out_.env.emplace_back(kInitdb, servers_.locale_options());
    for (const auto& step : steps_) {
      const Value* own = variables_of(step);
      if (own == nullptr) continue;
      std::string& command = step.step->command;
      const char* then = languages::contains(command, "\n") ? "\n" : " && ";
      if (const std::string more = assignments_beyond(usable(*own), common); !more.empty())
        command.insert(0, "export" + more + then);
      if (const std::string names = is_suite(step) ? names_of_others(*own, common) : ""; !names.empty())
        command.insert(0, "unset" + names + then);
    }
    for (const std::string& image : servers_.unavailable()) {
      if (!languages::is_listed("docker adminer pgadmin4 phpmyadmin traefik nginx caddy", image))
        out_.not_run.push_back(
            {"service " + image, "ez has no such server; give it a `run` under `services`"});
    }
  }

  const FileTree& tree_;
  orchestration::Environment& out_;
  CommandTracer tracer_;
  std::set<std::string> folders_{""};
  std::vector<LearnedStep> steps_;
  std::vector<TracedJob> jobs_;
  LearnedServers servers_;
  Value variables_ = Value::Map();
};

}  // namespace

void learn_needs(const languages::FileTree& tree, const std::vector<CiJob>& jobs, const StepBlocks& blocks,
                 orchestration::Environment& out) {
  NeedsLearner(tree, blocks, out).learn(jobs);
}

}  // namespace ez::project
