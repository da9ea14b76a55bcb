#include "workplace/environment/described.h"

#include <algorithm>
#include <map>
#include <mutex>

#include "base/json.h"
#include "project/commit_tree.h"
#include "project/own_description.h"
#include "project/runnable.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxKeptDescriptions = 64;
constexpr std::chrono::minutes kDescriptionLife{10};  // programs get installed

struct Description {
  orchestration::Environment environment;
  project::CiNeeds needs = {};
};

// `given` is null, for the file alone, or has `from`.
Result<Description> read_description(const Git& git, const std::string& commit, const Value& given,
                                     const project::OwnDescription& own) {
  Description out;
  if (!given.is_null()) {
    EZ_ASSIGN(const project::FileTree committed, project::commit_tree(git, commit));
    const project::FileTree tree = own.applied_to(committed);
    EZ_ASSIGN(out.environment, project::describe_here(tree, given));
    out.needs = project::ci_needs_of(tree, out.environment);
    return out;
  }
  EZ_ASSIGN(const std::string file, project::environment_file_at(git, commit));
  EZ_ASSIGN(out.environment, orchestration::parse_environment_file(own.file_for(file)));
  return out;
}

class KeptDescriptions {
 public:
  std::shared_ptr<const Description> find(const std::string& key) {
    const std::lock_guard lock(mutex_);
    if (const auto now = std::chrono::steady_clock::now(); now > until_) {
      kept_.clear();
      until_ = now + kDescriptionLife;
    }
    const auto known = kept_.find(key);
    return known == kept_.end() ? nullptr : known->second;
  }

  void keep(const std::string& key, std::shared_ptr<const Description> read) {
    const std::lock_guard lock(mutex_);
    if (kept_.size() >= kMaxKeptDescriptions) kept_.clear();
    kept_.emplace(key, std::move(read));
  }

 private:
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<const Description>> kept_;
  std::chrono::steady_clock::time_point until_;
};

Result<std::shared_ptr<const Description>> whole_description_at(const Git& git, const std::string& commit,
                                                                const Value& given) {
  static KeptDescriptions kept;
  const project::OwnDescription own = project::OwnDescription::of(git);
  const std::string key = commit + to_json(given) + own.stamp() + own.tox_environments;
  if (auto known = kept.find(key)) return known;
  EZ_ASSIGN(Description read, read_description(git, commit, given, own));
  auto shared = std::make_shared<const Description>(std::move(read));
  if (is_object_id(commit)) kept.keep(key, shared);
  return shared;
}

Result<orchestration::Environment> description_at(const Git& git, const std::string& commit,
                                                  const Value& given) {
  EZ_ASSIGN(const auto whole, whole_description_at(git, commit, given));
  return whole->environment;
}

Result<std::string> commit_of_description(const protocol::WorkItem& item, const Git& git) {
  const std::string& base = item.workspace.base;
  if (is_object_id(base)) return base;
  return git.start_of(base);
}

Result<orchestration::Environment> base_description(const protocol::WorkItem& item,
                                                    const std::function<Result<Git>()>& open) {
  if (!item.environment.is_null() && !learns_from_repository(item))
    return orchestration::parse_environment(item.environment);
  EZ_ASSIGN(const Git git, open());
  EZ_ASSIGN(const std::string start, commit_of_description(item, git));
  if (start.empty()) return project::describe(project::FileTree({}, {}), item.environment);
  return description_at(git, start, item.environment);
}

// The setup, its hosts, the image and the limits are never a change's to choose in this way.
Status take_own_settings(const protocol::WorkItem& item, const Git& git, orchestration::Environment& into) {
  if (item.settings_from.empty()) return {};
  EZ_ASSIGN(orchestration::Environment own, description_at(git, item.settings_from, item.environment));
  into.parts = std::move(own.parts);
  into.parts_learned = own.parts_learned;
  into.not_run = std::move(own.not_run);
  into.env = std::move(own.env);
  into.kept_env = std::move(own.kept_env);
  into.files = std::move(own.files);
  into.services = std::move(own.services);
  return {};
}

bool is_described_anew(const protocol::WorkItem& item, const Git& git, const std::string& start) {
  const auto lacks_tests = [&](const Value& given) {
    const auto described = description_at(git, start, given);
    return described.ok() && project::test_script(*described).empty();
  };
  // The item may have said `parts: none`.
  return !item.job.is_change() && !item.is<protocol::ReviewTask>() && lacks_tests(item.environment) &&
         lacks_tests(Value::Map{{"from", "repository"}});
}

void gain_parts(std::vector<orchestration::ProjectPart>& parts,
                const std::vector<orchestration::ProjectPart>& later) {
  for (const orchestration::ProjectPart& part : later) {
    const auto same = std::ranges::find_if(
        parts, [&](const auto& one) { return one.name == part.name && one.folder == part.folder; });
    if (same == parts.end()) {
      parts.push_back(part);
      continue;
    }
    const std::vector<orchestration::PartStep> had = same->steps;
    std::ranges::copy_if(part.steps, std::back_inserter(same->steps), [&](const auto& step) {
      return std::ranges::count(had, step.kind, &orchestration::PartStep::kind) == 0;
    });
  }
}

}  // namespace

void gain_services(std::vector<orchestration::Service>& services,
                   const std::vector<orchestration::Service>& later) {
  const auto kind = [](const orchestration::Service& one) { return one.kind.empty() ? one.name : one.kind; };
  for (const orchestration::Service& service : later) {
    const bool is_new = std::ranges::none_of(
        services, [&](const auto& one) { return one.name == service.name || kind(one) == kind(service); });
    if (is_new && services.size() < orchestration::kMaxServices) services.push_back(service);
  }
}

bool learns_from_repository(const protocol::WorkItem& item) {
  return !item.environment.string_or("from", "").empty();
}

Result<orchestration::Environment> described_at_base(const protocol::WorkItem& item) {
  return base_description(item, [&] { return Git::open(item.workspace.repository); });
}

Result<orchestration::Environment> described_for(const protocol::WorkItem& item, const Git& git) {
  EZ_ASSIGN(orchestration::Environment first, base_description(item, [&] { return git; }));
  if (!learns_from_repository(item)) return first;
  EZ_TRY(take_own_settings(item, git, first));
  if (!item.goal || item.workspace.run_head.empty() || !first.parts) return first;
  if (const auto later = description_at(git, item.workspace.run_head, item.environment);
      later.ok() && later->parts)
    gain_parts(*first.parts, *later->parts);
  return first;
}

Result<orchestration::Environment> environment_at(const protocol::WorkItem& item, const Git& git,
                                                  const std::string& commit) {
  EZ_ASSIGN(std::string start, commit_of_description(item, git));
  if (start.empty()) start = commit;
  EZ_ASSIGN(orchestration::Environment first, description_at(git, start, item.environment));
  EZ_TRY(take_own_settings(item, git, first));
  if (commit == start || (item.is<protocol::ReviewTask>() && item.settings_from.empty())) return first;
  if (is_described_anew(item, git, start)) return description_at(git, commit, item.environment);
  EZ_ASSIGN(const std::string file, project::description_file_at(git, commit));
  EZ_ASSIGN(const Value said, project::written_description(file, item.environment));
  EZ_ASSIGN(const orchestration::Environment now, orchestration::parse_environment(said));
  if (now.none || (first.none && now.setup_optional)) return first;
  EZ_ASSIGN(const orchestration::Environment written, description_at(git, start, {}));
  const bool keeps_learned_setup = now.setup.empty() && written.setup.empty();
  if (!keeps_learned_setup) first.setup = now.setup;
  if (!keeps_learned_setup || !now.network.empty()) first.network = now.network;
  first.none = false;
  first.warm = now.warm;
  first.key = now.key;
  first.setup_as_root = now.setup_as_root && !(first.image + first.devcontainer).empty();
  first.setup_optional = first.setup_optional && now.setup_optional;
  gain_services(first.services, now.services);
  return first;
}

Result<project::CiNeeds> ci_needs_for(const protocol::WorkItem& item, const Git& git,
                                      const std::string& commit) {
  EZ_ASSIGN(std::string start, commit_of_description(item, git));
  if (start.empty() || (commit != start && is_described_anew(item, git, start))) start = commit;
  if (!item.settings_from.empty()) start = item.settings_from;
  EZ_ASSIGN(const auto whole, whole_description_at(git, start, item.environment));
  return whole->needs;
}

std::string tests_of_tree(const protocol::WorkItem& item, const project::FileTree& tree) {
  if (learns_from_repository(item)) {
    if (const auto described = project::describe_here(tree); described.ok())
      return project::test_script(*described);
  }
  return project::look_at_project(tree).check();
}

Result<std::string> commit_of_examples(const protocol::WorkItem& item, const Git& git,
                                       const std::string& commit) {
  if (!learns_from_repository(item) || !item.settings_from.empty()) return commit;
  EZ_ASSIGN(const std::string start, commit_of_description(item, git));
  return start.empty() || is_described_anew(item, git, start) ? commit : start;
}

}  // namespace ez::agents
