#include "workplace/environment/environment_plan.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/json.h"
#include "base/name_list.h"
#include "base/split.h"
#include "config/network_list.h"
#include "config/sandbox_choice.h"
#include "environments/devcontainer.h"
#include "environments/key.h"
#include "git/workspace/git_diff.h"
#include "git/workspace/git_lookup.h"
#include "git/workspace/object_cache.h"
#include "git/workspace/repository_path.h"
#include "git/workspace/workspace_parts.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "orchestration/each_job.h"
#include "orchestration/file/agent_network.h"
#include "orchestration/file/services.h"
#include "project/commit_tree.h"
#include "project/hook_tools.h"
#include "project/runnable.h"
#include "project/setup_guess.h"
#include "sandbox/sandbox_image.h"
#include "sandbox/tool_versions.h"
#include "workplace/checkout/lender.h"
#include "workplace/environment/described.h"
#include "workplace/environment/finished_plan.h"
#include "workplace/environment/project_tools.h"
#include "workplace/job/task_kinds.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxListingBytes = 64 * 1024 * 1024;

struct TreeEntry {
  std::string path;
  std::string id;
  bool is_file = false;
};

// "100644 blob <id>\t<path>", each ended by NUL.
std::vector<TreeEntry> tree_entries(const std::string& listing) {
  std::vector<TreeEntry> out;
  for (const std::string& line : split_zero(listing)) {
    const std::size_t tab = line.find('\t');
    const std::size_t blank = line.rfind(' ', tab);
    if (tab == std::string::npos || blank == std::string::npos) continue;
    out.push_back({line.substr(tab + 1), line.substr(blank + 1, tab - blank - 1),
                   line.find(" blob ") < tab && !line.starts_with("120000")});
  }
  return out;
}

Result<std::vector<TreeEntry>> list_tree(const Git& git, const std::string& commit,
                                         const std::vector<std::string>& paths) {
  GitCall call;
  call.arguments = {"ls-tree", "-z", "--full-tree", tree_ish(git, commit)};
  if (!paths.empty()) {
    call.arguments = {"--literal-pathspecs", "ls-tree", "-r", "-z", "--full-tree", commit, "--"};
    call.arguments.insert(call.arguments.end(), paths.begin(), paths.end());
  }
  call.max_output_bytes = kMaxListingBytes;
  EZ_ASSIGN(const std::string listing, text_about_objects(git, call, {commit}));
  return tree_entries(listing);
}

std::string commands_of(const protocol::WorkItem& item) {
  std::string text = item.run_command + "\n" + item.verify + "\n" + item.merge.verify;
  if (item.is<protocol::ReviewTask>()) return text;  // its variables hold prose
  for (const auto& variable : item.env) text += "\n" + variable.second;
  return text;
}

// What is written down about an environment, at one commit.
struct DeclaredEnvironment {
  orchestration::Environment wish;
  environments::DevContainer container;
  std::string by;  // empty: nothing is
};

class EnvironmentPlanner {
 public:
  explicit EnvironmentPlanner(const PlanSources& sources) : from_(sources) {}

  Result<std::optional<EnvironmentPlan>> plan() {
    EZ_ASSIGN(top_, list_tree(from_.git, from_.commit, {}));
    DeclaredEnvironment declared;
    if (!from_.item.environment.is_null() || has(".ez")) {
      EZ_ASSIGN(declared, declared_at(from_.commit));
    }
    if (declared.wish.none) return std::optional<EnvironmentPlan>();
    EZ_TRY(keep_trusted(declared.wish));
    EZ_TRY(add_planned_services(declared));
    EZ_TRY(learn_needs(declared.wish));
    bool has_needs =
        !declared.wish.services.empty() || !declared.wish.env.empty() || !declared.wish.files.empty();
    EZ_TRY(take(std::move(declared)));
    EZ_TRY(fill_in_guess());
    if (plan_.own && !plan_.image) plan_own_change(from_, *lender_, plan_);
    if (lender_ && !lender_->withheld().empty() && from_.report != nullptr)
      from_.report->add({"not_lent", line_safe("not lent: " + name_list(lender_->withheld())), {}});
    has_needs = has_needs || !plan_.lent_stamp.empty() || tools_.is_unusual || !plan_.preparation.empty() ||
                !plan_.settings.for_checks.empty() || !plan_.wish.setup.empty();
    if (plan_.asked_by.empty() && has_needs) {
      plan_.asked_by = "the repository";
      plan_.guessed = true;
    }
    if (plan_.asked_by.empty()) return std::optional<EnvironmentPlan>();
    EZ_TRY(make_key());
    return std::optional(std::move(plan_));
  }

 private:
  [[nodiscard]] bool has(std::string_view name) const {
    return std::any_of(top_.begin(), top_.end(), [&](const TreeEntry& entry) { return entry.path == name; });
  }

  [[nodiscard]] std::filesystem::path repository() const {
    return from_.git.top().empty() ? from_.git.common_dir() : from_.git.top();
  }

  [[nodiscard]] Result<std::optional<std::string>> file_at(const std::string& commit,
                                                           std::string_view path) const {
    GitCall show;
    show.arguments = {"cat-file", "blob",
                      commit + ":" + std::filesystem::path(path).lexically_normal().string()};
    EZ_ASSIGN(ProcessOutcome text, from_.git.run(show));
    return text.exit_code == 0 ? std::optional(std::move(text.out)) : std::nullopt;
  }

  [[nodiscard]] Result<DeclaredEnvironment> declared_at(const std::string& commit) const {
    DeclaredEnvironment out;
    if (learns_from_repository(from_.item)) {
      EZ_ASSIGN(out.wish, environment_at(from_.item, from_.git, commit));
      out.by = out.wish.setup_optional ? "the repository" : orchestration::kEnvironmentFile;
      if (from_.item.environment.find("setup") != nullptr) out.by = "the task";
    } else if (!from_.item.environment.is_null()) {
      EZ_ASSIGN(out.wish, orchestration::parse_environment(from_.item.environment));
      out.by = "the task";
    } else {
      EZ_ASSIGN(const auto text, file_at(commit, orchestration::kEnvironmentFile));
      if (!text) return out;
      EZ_ASSIGN(out.wish, orchestration::parse_environment_file(*text));
      out.by = orchestration::kEnvironmentFile;
    }
    if (out.wish.devcontainer.empty()) return out;
    EZ_ASSIGN(const auto json, file_at(commit, out.wish.devcontainer));
    if (!json)
      return Error(Code::RequestInvalid,
                   "environment.devcontainer: the repository has no " + out.wish.devcontainer);
    auto container =
        environments::read_devcontainer(*json, repository().filename().string(), !out.wish.image.empty());
    if (!container.ok()) return Error(Code::RequestInvalid, container.error().message());
    out.container = std::move(*container);
    if (out.wish.image.empty()) out.wish.image = out.container.image;
    if (out.wish.setup.empty()) out.wish.setup = out.container.setup;
    return out;
  }

  // The agent of a goal's skeleton needs them before any commit names them. No script of theirs exists yet.
  Status add_planned_services(DeclaredEnvironment& declared) const {
    const protocol::WorkItem& item = from_.item;
    const std::string_view text = item.goal->environment;
    if (text.empty() || !from_.is_written_in ||
        (!item.environment.is_null() && !learns_from_repository(item)))
      return {};
    EZ_ASSIGN(orchestration::Environment planned, orchestration::parse_environment_file(text));
    orchestration::Environment& wish = declared.wish;
    std::erase_if(planned.services, [](const auto& service) { return !service.run.empty(); });
    for (orchestration::Service& service : planned.services) service.migrate = service.setup = "";
    gain_services(wish.services, planned.services);
    wish.env.insert(wish.env.begin(), planned.env.begin(), planned.env.end());
    if (planned.services.empty()) return {};
    wish.setup_optional = false;
    declared.by = "the design";
    return {};
  }

  // A task may have written these files. Hosts and the image stay those that they named when the run began;
  // ecosystems are harmless.
  Status keep_trusted(orchestration::Environment& wish) const {
    const auto is_ecosystem = [](const std::string& entry) {
      const auto& all = config::ecosystems();
      return std::any_of(all.begin(), all.end(), [&](const auto& one) { return one.name == entry; });
    };
    if (!from_.item.environment.is_null() && !learns_from_repository(from_.item) && wish.devcontainer.empty())
      return {};
    if (wish.image.empty() && std::all_of(wish.network.begin(), wish.network.end(), is_ecosystem)) return {};
    EZ_ASSIGN(const std::string start, from_.git.start_of(from_.item.workspace.base));
    if (start == from_.commit) return {};
    const auto before = declared_at(start);
    const orchestration::Environment trusted = before.ok() ? before->wish : orchestration::Environment();
    std::erase_if(wish.network, [&](const std::string& entry) {
      if (is_ecosystem(entry) || std::count(trusted.network.begin(), trusted.network.end(), entry) > 0)
        return false;
      from_.log.note("the setup may not ask " + entry + ": a task of this run has added it to " +
                     std::string(orchestration::kEnvironmentFile));
      return true;
    });
    if (!wish.image.empty() && wish.image != trusted.image) {
      from_.log.note("the image " + wish.image + " is not used: a task of this run has named it");
      wish.image = trusted.image;
    }
    return {};
  }

  Status learn_needs(orchestration::Environment& wish) {
    if (!learns_from_repository(from_.item)) return {};
    EZ_ASSIGN(needs_, ci_needs_for(from_.item, from_.git, from_.commit));
    for (const std::string& program : project::started_programs(from_.item.verify))
      needs_.programs.insert(program);
    const auto* review = std::get_if<protocol::ReviewTask>(&from_.item.task_kind);  // it has no inputs
    const std::string list(review != nullptr
                               ? std::string_view(review->list_command)
                               : orchestration::each::command_of(from_.item.job, from_.item.inputs));
    for (const std::string& program : project::started_programs(list)) needs_.programs.insert(program);
    if (needs_.runs_pre_commit) needs_.programs.emplace("pre-commit");
    plan_.preparation = needs_.preparation;
    if (needs_.searches_leaks && from_.report != nullptr) {
      from_.report->add({"leaks_not_searched",
                         "the sanitizer's search for leaks is off, since it cannot run in a sandbox",
                         {}});
    }
    plan_.own = checkout_for(from_.item, from_.git, from_.person_data, wish);
    if (!plan_.own) return {};
    plan_.registries = lender_.emplace(*plan_.own).registries();
    if (plan_.own->is_for_stranger) {
      plan_.own.reset();
      return {};
    }
    EZ_ASSIGN(plan_.base, is_object_id(from_.item.workspace.base)
                              ? Result<std::string>(from_.item.workspace.base)
                              : from_.git.start_of(from_.item.workspace.base));
    if (plan_.base.empty()) plan_.base = from_.commit;
    plan_.settings = lender_->settings(from_.git, plan_.base);
    std::erase_if(wish.files, [this](const auto& file) {
      return std::ranges::count(plan_.settings.for_checks, file.first,
                                &languages::NamedTexts::value_type::first) > 0;
    });
    if (!plan_.settings.unasked.empty() && from_.report != nullptr) {
      from_.report->add_trouble(TroubleKind::kOffer,
                                "your " + line_safe(plan_.settings.unasked) +
                                    " is not read unasked; `ez env allow .env` lends it to the checks");
    }
    // A learned setup makes an empty virtual environment.
    const auto has_own = [this](const languages::Ecosystem& one) { return has_packages(one, ""); };
    if (wish.setup_optional && languages::contains(wish.setup, ".venv") &&
        std::ranges::any_of(languages::all_ecosystems(), has_own))
      wish.setup.clear();
    return {};
  }

  [[nodiscard]] bool may_borrow() const { return lender_ && lender_->lends(LentKind::kPackages); }

  [[nodiscard]] bool has_packages(const languages::Ecosystem& ecosystem, const std::string& folder) const {
    return may_borrow() && from_.borrowing != Borrowing::kNone && ecosystem.checkout.interpreter != nullptr &&
           !ecosystem.checkout.interpreter({plan_.own->top, folder}).empty();
  }

  Status take(DeclaredEnvironment declared) {
    plan_.wish = std::move(declared.wish);
    for (const std::string& path : plan_.wish.key) {
      if (path.starts_with('!')) plan_.cached.push_back(path.substr(1));
    }
    std::erase_if(plan_.wish.key, [](const std::string& path) { return path.starts_with('!'); });
    if (!plan_.wish.setup_optional || !plan_.wish.setup.empty()) plan_.asked_by = declared.by;
    plan_.start = declared.container.start;
    plan_.notes = declared.container.notes;
    plan_.folder = std::filesystem::path(declared.container.folder).lexically_normal().string();
    if (plan_.folder.ends_with('/')) plan_.folder.pop_back();
    if (plan_.folder == "/workspace") plan_.folder.clear();
    if (SandboxSpec trial; !plan_.folder.empty() && !link_to_workspace(plan_.folder, from_.shown, trial))
      plan_.notes.push_back("devcontainer.json: `workspaceFolder` has no effect: the sandbox needs " +
                            plan_.folder);
    const auto at_top = [this](const std::string& name) -> std::optional<std::string> {
      if (!has(name)) return std::nullopt;
      auto text = file_at(from_.commit, name);
      return text.ok() ? std::move(*text) : std::nullopt;
    };
    tools_ = plan_.wish.image.empty()
                 ? choose_project_tools(from_.tools, at_top, needs_, plan_.own ? &*plan_.own : nullptr,
                                        shown_search_path(from_.shown))
                 : ProjectTools{std::make_shared<const ToolView>()};
    plan_.tools = tools_.view;
    std::string path = plan_.tools->path;
    environments::Variables variables = plan_.tools->variables;
    if (const std::string& name = plan_.wish.image; !name.empty()) {
      if (config::uses_landlock()) {
        return Error(Code::SandboxUnavailable, "the Landlock sandbox cannot run the image " + name,
                     "Install its tools here and remove the image from the environment, or allow user "
                     "namespaces and unset EZ_SANDBOX.");
      }
      EZ_ASSIGN(
          plan_.image,
          from_.image(name.starts_with('.') ? (repository() / name).lexically_normal().string() : name));
      variables = plan_.image->variables;
      path += ":/usr/local/sbin:/usr/sbin:/sbin";
    }
    path += shown_search_path(from_.shown);
    if (search_path_in(variables).empty()) variables.emplace_back("PATH", path);
    variables = declared.container.environment(variables);
    plan_.wish.env.insert(plan_.wish.env.begin(), variables.begin(), variables.end());
    return {};
  }

  Status fill_in_guess() {
    orchestration::Environment& wish = plan_.wish;
    // A setup that is written down takes only its key and its network from the lock files at the top.
    const bool written = !wish.setup.empty();
    const std::string files = plan_.image ? plan_.image->files() : "";
    const std::string path = search_path_in(wish.env);
    const auto parts = wish.parts.value_or(std::vector<orchestration::ProjectPart>());
    project::TreeScope scope = project::kNearTop;
    for (const orchestration::ProjectPart& part : parts)
      scope.depth = std::max(scope.depth, 2 + static_cast<int>(std::ranges::count(part.folder, '/')));
    EZ_ASSIGN(project::FileTree tree,
              project::commit_tree(from_.git, from_.commit, written ? project::TreeScope{0, false} : scope));
    if (written) tree = project::FileTree(tree.files(), [](const std::string&) { return std::string(); });
    project::GuessSources sources{tree};
    sources.has_program = [&](std::string_view program) {
      // A setup that is written down may well install the program first.
      return written || plan_.tools->programs.contains(std::string(program)) ||
             !find_program_in({files, files}, program, path).empty();
    };
    sources.parts = parts;
    sources.commands = commands_of(from_.item);
    sources.failure_stops = !plan_.asked_by.empty();
    const project::Guess guess = written ? project::guess_setup(sources) : guess_with_checkout(sources);
    if (wish.setup.empty() && guess.setup.empty()) {
      for (const std::string& note : guess.notes) from_.log.note("environment: " + line_safe(note));
    }
    if (plan_.asked_by.empty() && !guess.setup.empty()) {
      plan_.guessed = true;
      plan_.asked_by = guess.key.empty() ? "the repository" : guess.key[0];
      // One registry that does not answer must not hold a task for long that has not asked for it.
      for (const auto& [name, value] : languages::list_of_all(&languages::Ecosystem::few_retries))
        wish.env.emplace_back(name, value);
      if (has(".devcontainer") || has(".devcontainer.json"))
        plan_.notes.emplace_back(
            "devcontainer.json is used only where an environment names it: `devcontainer: PATH`");
    }
    if (wish.setup.empty()) {
      wish.setup = guess.setup;
      plan_.title = guess.title;
      plan_.offline = guess.offline;
      if (!guess.setup.empty()) {
        for (const std::string& note : guess.notes) plan_.notes.push_back(line_safe(note));
      }
      plan_.build = guess.build;
      const bool has_scripts = std::ranges::any_of(
          wish.services, [](const auto& one) { return !one.run.empty() || !one.setup.empty(); });
      if (wish.key.empty() && !has_scripts && !plan_.image && !has_downloads(plan_)) renewal_ = guess.renewal;
      plan_.build_leaves_programs = guess.build_leaves_programs;
    }
    if (wish.key.empty()) wish.key = guess.key;
    if (wish.network.empty()) wish.network = guess.network;
    if (plan_.own) std::ranges::copy(plan_.own->consents.hosts(), std::back_inserter(wish.network));
    if ((!written || wish.setup_optional) && !plan_.image) add_tool_installs(guess.programs);
    if (!wish.setup.empty()) {
      wish.env.insert(wish.env.begin(), plan_.registries.variables.begin(), plan_.registries.variables.end());
    }
    used_programs_ = stamp_of_used_programs(*plan_.tools, tree, wish);
    plan_.group =
        environments::environment_key({from_.git.common_dir(), written ? wish.setup : "", "", {}, {}});
    // What an agent has added from a host has to be installed for the checks too.
    for (const std::string& entry : orchestration::agent_network_of(from_.item.conversation)) {
      if (entry != orchestration::kRegistries && wish.secrets.empty() &&
          wish.network.size() < config::kMaxNetworkEntries)
        wish.network.push_back(entry);
    }
    return {};
  }

  project::Guess guess_with_checkout(project::GuessSources sources) {
    std::optional<Borrower> borrower;
    if (may_borrow()) {
      borrower.emplace(*plan_.own, from_.git, from_.commit, plan_.base, from_.borrowing);
      sources.borrow = std::bind_front(&Borrower::borrow, &*borrower);
      sources.has_packages = std::bind_front(&EnvironmentPlanner::has_packages, this);
      plan_finished_work(from_, sources, plan_);
    }
    if (learns_from_repository(from_.item) && !plan_.image) {
      sources.can_install = [this](const std::string& program) {
        return project::install_of_program(program, needs_).has_value();
      };
    }
    project::Guess guess = project::guess_setup(sources);
    if (from_.report != nullptr) from_.report->add_trouble(TroubleKind::kFailure, line_safe(guess.lack));
    if (!borrower) return guess;
    std::ranges::copy(plan_.finished.generated, std::back_inserter(borrower->borrowed.generated));
    plan_.borrowed = lender_->packages(std::move(borrower->borrowed));
    for (const auto& [folder, paths] : plan_.borrowed.hidden) {
      if (!paths.empty())
        plan_.notes.push_back(
            line_safe("left out of your " + folder + ": " + name_list({paths.begin(), paths.end()})));
    }
    for (const std::string& note : borrower->notes) plan_.notes.push_back(line_safe(note));
    return guess;
  }

  // Interpreters and installers come before the packages, which may bring the other programs along.
  void add_tool_installs(const std::vector<std::string>& installers) {
    orchestration::Environment& wish = plan_.wish;
    std::string before, after, path;
    const auto add = [&](const project::ToolInstall& tool, std::string& script, const std::string& unless) {
      script += languages::or_pass_over(unless + "{ " + tool.command + "; }", tool.name) + "\n";
      if (!languages::contains(path, tool.folder + ":")) path += tool.folder + ":";
      plan_.title += (plan_.title.empty() ? "" : "; ") + tool.name;
      for (const std::string& entry : tool.network) {
        if (std::ranges::count(wish.network, entry) == 0) wish.network.push_back(entry);
      }
    };
    for (const project::ToolInstall& tool : tools_.interpreters) add(tool, before, "");
    for (const std::string& program : installers)
      add(*project::install_of_program(program, needs_), before, "");
    // Its hooks are repositories at GitHub.
    const bool has_hooks = needs_.runs_pre_commit && std::ranges::count(wish.network, "github.com") > 0;
    for (const std::string& program : tools_.missing) {
      const std::optional<project::ToolInstall> tool = project::install_of_program(program, needs_);
      if (tool && std::ranges::count(installers, program) == 0 && (program != "pre-commit" || has_hooks))
        add(*tool, after,
            "test -x .venv/bin/" + program + " || test -x node_modules/.bin/" + program + " || ");
    }
    if (has_hooks) {
      add({"the hooks of pre-commit", "PATH=.venv/bin:$PATH pre-commit install-hooks", {"pypi", "npm", "go"}},
          after, "");
      wish.key.emplace_back(project::kHookSettingsFile);
    }
    if (path.empty()) return;
    wish.setup = before + wish.setup + after;
    const std::string whole = path + search_path_in(wish.env);
    std::erase_if(wish.env, [](const auto& variable) { return variable.first == "PATH"; });
    wish.env.emplace_back("PATH", whole);
  }

  Status make_key() {
    const orchestration::Environment& wish = plan_.wish;
    environments::KeyParts parts;
    parts.base = plan_.image ? plan_.image->digest : environments::system_base(from_.shown) + used_programs_;
    parts.base += (wish.setup_as_root ? " as root " : " ") + plan_.folder + plan_.tools->stamp;
    parts.setup = wish.setup + plan_.build + wish.warm;
    parts.variables = wish.env;
    if (!wish.services.empty()) parts.services = to_json(orchestration::services_value(wish.services));
    // A database keeps the order in which it was created.
    if (std::ranges::count(wish.services, orchestration::service_kind("postgres"),
                           orchestration::kind_of_service) > 0)
      parts.services += "with the image's locale\n";
    for (const auto& [path, example] : wish.files) parts.services += "file " + path + "\n" + example + "\n";
    parts.services +=
        plan_.borrowed.stamp + plan_.borrowed.unmatched + plan_.registries.stamp + stamp_of_downloads(plan_);
    if (plan_.own) parts.services += join_texts(plan_.own->consents.hosts(), " ");
    // What a secret has fetched is not for workflows without it, or for other namespaces.
    const std::string& name_space = from_.item.namespace_name;
    for (const orchestration::SetupSecret& secret : wish.secrets)
      parts.services += "secret " + (name_space.empty() ? "default" : name_space) + "/" + secret.name + "\n";
    // What a stranger's install scripts have touched serves no other commit.
    if (is_of_stranger(from_.item))
      parts.services += std::get<protocol::ReviewTask>(from_.item.task_kind).commit;
    std::vector<TreeEntry> files;
    std::copy_if(top_.begin(), top_.end(), std::back_inserter(files), [&](const TreeEntry& entry) {
      return entry.is_file && std::count(wish.key.begin(), wish.key.end(), entry.path) > 0;
    });
    if (files.size() != wish.key.size()) {
      EZ_ASSIGN(files, list_tree(from_.git, from_.commit, wish.key));
    }
    plan_.files = project::guess_names();
    plan_.files.insert(plan_.files.end(), wish.key.begin(), wish.key.end());
    if (!wish.devcontainer.empty()) plan_.files.push_back(wish.devcontainer);
    plan_.files.emplace_back(orchestration::kEnvironmentFile);
    plan_.files.insert(plan_.files.end(), version_file_names().begin(), version_file_names().end());
    for (const TreeEntry& file : files) {
      parts.files.emplace_back(file.path, file.id);
      plan_.files.push_back(file.path);
    }
    for (const std::string& path : wish.key) {
      if (std::none_of(files.begin(), files.end(),
                       [&](const TreeEntry& file) { return is_in_folder(file.path, path); }))
        plan_.notes.push_back("environment.key: the repository has no " + path);
    }
    // Two repositories may have the same lock file, and setups that read more than that.
    parts.files.emplace_back("", from_.git.common_dir());
    plan_.key = environments::environment_key(parts);
    if (!renewal_.command.empty()) plan_renewal(std::move(parts));
    return {};
  }

  void plan_renewal(environments::KeyParts parts) {
    for (const auto& manifest : renewal_.manifests) {
      std::erase_if(parts.files, [&](const auto& file) { return file.first == manifest.first; });
      parts.files.push_back(manifest);
    }
    plan_.packages_key = environments::environment_key(std::move(parts));
    plan_.renewal = renewal_.command;
    plan_.package_folders = renewal_.folders;
  }

  const PlanSources& from_;
  std::vector<TreeEntry> top_;
  languages::Renewal renewal_;
  project::CiNeeds needs_;
  ProjectTools tools_;
  std::optional<Lender> lender_;
  std::string used_programs_;
  EnvironmentPlan plan_;
};

}  // namespace

std::string search_path_in(const environments::Variables& variables) {
  const auto last =
      std::find_if(variables.rbegin(), variables.rend(), [](const auto& one) { return one.first == "PATH"; });
  return last == variables.rend() ? "" : last->second;
}

bool is_offline(const protocol::WorkItem& item) {
  return !item.sandbox.network && item.sandbox.hosts.empty();
}

void EnvironmentPlan::apply(const Workspace& workspace, const std::vector<std::string>& shown,
                            SandboxSpec& spec) const {
  spec.tools = tools;
  spec.environment.insert(spec.environment.end(), wish.env.begin(), wish.env.end());
  if (::access((workspace.tree() + "/.venv/pyvenv.cfg").c_str(), F_OK) == 0) {
    spec.environment.emplace_back("PATH", "/workspace/.venv/bin:" + search_path_in(wish.env));
    spec.environment.emplace_back("VIRTUAL_ENV", "/workspace/.venv");
  }
  if (!folder.empty() && link_to_workspace(folder, shown, spec)) spec.directory = folder;
}

std::optional<OwnCheckout> checkout_for(const protocol::WorkItem& item, const Git& git,
                                        const std::string& person_data,
                                        const orchestration::Environment& wish) {
  if (person_data.empty() || git.top().empty() || !learns_from_repository(item) || !wish.secrets.empty() ||
      !wish.image.empty())
    return std::nullopt;
  std::vector<std::string> folders;
  for (const auto& part : wish.parts.value_or(std::vector<orchestration::ProjectPart>()))
    folders.push_back(part.folder);
  OwnCheckout own = own_checkout_of(person_data, git, folders);
  own.is_for_stranger = is_of_stranger(item);
  return own;
}

Result<std::optional<EnvironmentPlan>> plan_environment(const PlanSources& sources) {
  return EnvironmentPlanner(sources).plan();
}

}  // namespace ez::agents
