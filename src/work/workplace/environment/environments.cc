#include "workplace/environment/environments.h"

#include <algorithm>

#include "environments/copy.h"
#include "environments/key.h"
#include "git/workspace/secret_mark.h"
#include "git/workspace/workspace_parts.h"
#include "languages/text.h"
#include "sandbox/files.h"
#include "sandbox/timed_step.h"
#include "workplace/environment/borrowed_files.h"
#include "workplace/environment/finished_folders.h"
#include "workplace/environment/finished_plan.h"
#include "workplace/environment/kept_packages.h"
#include "workplace/environment/project_limits.h"
#include "workplace/environment/setup_scripts.h"
#include "workplace/job/disk_watch.h"

namespace ez::agents {
namespace {

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;

constexpr std::size_t kMaxMeasured = 5'000'000;
constexpr std::size_t kMaxFailedGuesses = 200;
constexpr std::size_t kMaxNoteBytes = 4096;
constexpr const char* kTroubleFile = "/trouble";
// Of an environment that lacks something: the machine's programs at that time.
constexpr const char* kMachineFile = "/machine";

std::string title_of(const EnvironmentPlan& plan) {
  return first_lines(plan.title.empty() ? plan.wish.setup : plan.title);
}

std::string seconds(Steady::duration took) {
  const auto ms = std::chrono::duration_cast<milliseconds>(took).count();
  return std::to_string(ms / 1000) + "." + std::to_string(ms % 1000 / 100) + " s";
}

// It says nothing about the setup.
bool is_interruption(const Error& error) {
  return error.code() == Code::TaskCancelled || error.code() == Code::DiskFull;
}

void report_on(const EnvironmentPlan& plan, const std::string& trouble, bool is_prepared, bool is_written_in,
               SetupReport& report) {
  const bool is_pressing = !is_prepared || languages::contains(trouble, "`ez env allow ");
  report.add_trouble(is_pressing ? TroubleKind::kFailure : TroubleKind::kGap, trouble);
  if (!is_prepared || is_written_in || plan.borrowed.folders.empty()) return;
  const std::string more = plan.borrowed.lacks_some ? " and others that ez added to a copy" : "";
  report.add({"packages_borrowed", "checked with your installed packages" + more, {}});
  if (plan.borrowed.unmatched.empty()) return;
  report.add({"packages_unmatched",
              "your installed packages do not match " + line_safe(plan.borrowed.unmatched) +
                  ". They were used because " + trouble,
              {}});
}

// Empty: the folder holds no environment.
std::string prepared_commit(const std::string& folder) {
  auto commit = read_file(folder + "/commit", 200);
  return commit.ok() ? std::move(*commit) : std::string();
}

}  // namespace

// One call of of().
struct Environments::Search {
  const protocol::WorkItem& item;
  const Git& git;
  const std::string& commit;
  EnvironmentPlan& plan;
  const EnvironmentNeed& need;
  LogSpool& log;
  const Cancellation& cancel;
  environments::HostRecord& hosts;     // that its setup has asked for
  std::string refused = "";            // the key of the first variant that did not serve
  FitVerdict why = {};                 // likewise
  const KeptPackages* kept = nullptr;  // null: the setup runs in full

  [[nodiscard]] bool accepts(EnvironmentFit fit) const {
    return fit <= (need.certain ? EnvironmentFit::kHolds : EnvironmentFit::kUncertain);
  }
};

struct Environments::Try {
  EnvironmentPlan plan;
  Result<WorkspaceGround> held;
  std::string refused;    // as in Search
  std::string lost_host;  // as in EnvironmentNeed
  std::string trouble;

  // Whether the person's packages would serve where the setup has not installed any.
  [[nodiscard]] bool lacks_packages() const {
    const auto is_named = [this](const std::string& file) { return trouble.starts_with(file + " "); };
    return !plan.borrowed.others.empty() &&
           (!held.ok() || std::ranges::any_of(plan.borrowed.others, is_named));
  }
};

Environments::Environments(const Sandbox& sandbox, WorkspaceManager& workspaces, const std::string& root)
    : sandbox_(sandbox),
      workspaces_(workspaces),
      store_({root, kEnvironmentBudget, [](const std::string& folder) { return remove_tree(folder); },
              [](const std::string& folder) { return tree_size(folder, kMaxMeasured).bytes; }}) {}

Status Environments::earlier_failure(const Search& search) {
  std::vector<std::shared_ptr<const FailedGuess>> failures;
  const std::string machine = environments::machine_base({});
  {
    const std::lock_guard lock(mutex_);
    while (!failed_.empty() && Steady::now() - failed_.front()->at >= kGuessPause) failed_.pop_front();
    for (auto it = failed_.rbegin(); it != failed_.rend() && failures.size() < kMaxVariants; ++it) {
      if ((*it)->key == search.plan.key + machine && (*it)->network == search.plan.wish.network)
        failures.push_back(*it);
    }
  }
  for (const auto& failure : failures) {
    if (failure->commit != search.commit &&
        failure->inputs.fit(search.git, failure->commit, search.commit, {}).fit == EnvironmentFit::kStale)
      continue;
    search.log.note("what " + search.plan.asked_by + " asks for could not be installed earlier");
    return failure->error;
  }
  return {};
}

FitVerdict Environments::fit_of(const std::string& folder, const Search& search) const {
  const std::string commit = prepared_commit(folder);
  if (commit == search.commit) return {};
  const std::optional<SetupInputs> inputs = SetupInputs::load(folder);
  if (commit.empty() || !inputs) return {EnvironmentFit::kStale, ""};
  return inputs->fit(search.git, commit, search.commit, search.plan.cached);
}

// The first of these that serves; the preferred one and one of this very commit are tried before the others.
std::optional<WorkspaceGround> Environments::find_variant(Search& search, std::vector<std::string> keys) {
  std::stable_partition(keys.begin(), keys.end(), [&](const std::string& key) {
    return prepared_commit(store_.folder_of(key)) == search.commit;
  });
  std::stable_partition(keys.begin(), keys.end(),
                        [&](const std::string& key) { return key == search.need.preferred; });
  for (const std::string& key : keys) {
    const std::string folder = store_.folder_of(key);
    const std::string compared = prepared_commit(folder);
    const FitVerdict verdict = fit_of(folder, search);
    if (search.accepts(verdict.fit)) {
      std::optional<WorkspaceGround> held = store_.find(key);
      if (!held || prepared_commit(folder) != compared) continue;
      search.plan.fit = verdict.fit;
      return held;
    }
    if (!search.refused.empty()) continue;
    search.refused = key;
    search.why = verdict;
  }
  return std::nullopt;
}

Result<WorkspaceGround> Environments::find_or_make(Search& search) {
  EnvironmentPlan& plan = search.plan;
  const std::string ending = environments::variant_ending(plan.key);
  for (const std::string& key : store_.keys_ending(ending)) {
    if (renew_) EZ_TRY(store_.remove(key));
    // What was missing may have been installed since.
    if (const auto machine = read_file(store_.folder_of(key) + kMachineFile, kMaxNoteBytes);
        machine.ok() && *machine != environments::machine_base({})) [[maybe_unused]]
      const Status unless_in_use = store_.remove(key);
  }
  const std::vector<std::string> keys = store_.keys_ending(ending);
  if (std::optional<WorkspaceGround> found = find_variant(search, keys)) return std::move(*found);
  environments::EnvironmentStore::Request wanted;
  wanted.title = search.item.workspace.repository + ": " + title_of(plan);
  wanted.source = search.commit;
  wanted.group = plan.group;
  wanted.make = [&](const std::string& folder) { return prepare(search, folder); };
  wanted.tell = [&](std::string_view line) { search.log.note(line); };
  wanted.cancelled = [&] { return search.cancel.cancelled(); };
  if (search.refused.empty()) {
    // Until it is known what the setup reads, one setup runs and the tasks of all commits wait for it.
    wanted.key = environments::variant_key(plan.key, "");
    EZ_ASSIGN(WorkspaceGround first, store_.get(wanted));
    search.why = fit_of(first.folder(), search);
    if (search.accepts(search.why.fit)) {
      plan.fit = search.why.fit;
      return first;
    }
    search.refused = wanted.key;
  }
  wanted.key = environments::variant_key(plan.key, search.commit);
  EZ_ASSIGN(WorkspaceGround made, store_.get(wanted));
  const std::vector<std::string> all = store_.keys_ending(ending);
  for (std::size_t i = kMaxVariants; i < all.size(); ++i)
    [[maybe_unused]] const Status unless_in_use = store_.remove(all[i]);
  return made;
}

Result<std::optional<Environments::Try>> Environments::try_plan(const PlanSources& sources,
                                                                const Cancellation& cancel,
                                                                const EnvironmentNeed& need) {
  EZ_ASSIGN(std::optional<EnvironmentPlan> plan, plan_environment(sources));
  if (!plan) return std::optional<Try>();
  environments::HostRecord hosts;
  Search search{sources.item, sources.git, sources.commit, *plan, need, sources.log, cancel, hosts};
  auto held = find_or_make(search);
  std::string lost, trouble;
  if (!held.ok()) {
    lost = hosts.lost(hosts_);
    trouble = SetupTrouble::of_error(held.error());
  } else if (auto gap = read_file(held->folder() + kTroubleFile, kMaxNoteBytes); gap.ok()) {
    trouble = std::move(*gap);
  }
  return std::optional(Try{std::move(*plan), std::move(held), search.refused, lost, trouble});
}

// With the person's packages where they match; then without them; then with those that do not match.
Result<std::optional<Environments::Try>> Environments::best_try(PlanSources sources,
                                                                const Cancellation& cancel,
                                                                const EnvironmentNeed& need) {
  const auto has_failed = [](const std::optional<Try>& one) {
    return !one->held.ok() && one->held.error().code() == Code::EnvironmentFailed && one->lost_host.empty();
  };
  EZ_ASSIGN(std::optional<Try> best, try_plan(sources, cancel, need));
  if (best && has_failed(best) && (!best->plan.borrowed.folders.empty() || has_downloads(best->plan))) {
    sources.log.note("the setup fails on your installed packages; it runs once more without them");
    sources.borrowing = Borrowing::kNone;
    EZ_ASSIGN(best, try_plan(sources, cancel, need));
  }
  if (!best || !best->lacks_packages() || (!best->held.ok() && !has_failed(best))) return best;
  // Then it is the change that cannot be installed, and no other packages may hide that.
  if (best->plan.borrowed.others_fit_base && languages::contains(best->trouble, "`ez env setup`"))
    return best;
  sources.borrowing = Borrowing::kUnmatched;
  EZ_ASSIGN(std::optional<Try> unmatched, try_plan(sources, cancel, need));
  if (!unmatched || !unmatched->held.ok()) return best;
  unmatched->trouble = best->trouble;
  return unmatched;
}

Result<std::optional<Environments::Prepared>> Environments::of(const protocol::WorkItem& item,
                                                               WorkspaceRequest& request, LogSpool& log,
                                                               const Cancellation& cancel,
                                                               EnvironmentNeed* need) {
  if (request.mode == WorkspaceMode::kNone || item.environment == Value("none"))
    return std::optional<Prepared>();
  const TimedStep timed("environment");
  EZ_ASSIGN(request.git, Git::open(request.repository));
  const Git& git = *request.git;
  EZ_ASSIGN(const WorkspaceStart start, workspaces_.find_start(git, request));
  const std::string& commit = start.commit;
  if (commit.empty()) return std::optional<Prepared>();
  const auto image = [&](const std::string& name) { return cached_image(store_, name, renew_, log, cancel); };
  const EnvironmentNeed usual;
  SetupReport* report = need == nullptr ? nullptr : need->report;
  const bool is_written_in = request.mode == WorkspaceMode::kWrite;
  const PlanSources sources{item,
                            git,
                            commit,
                            sandbox_.read_only(),
                            image,
                            log,
                            sandbox_.tools(),
                            is_written_in,
                            person_data_,
                            Borrowing::kMatching,
                            report,
                            is_mounted(workspaces_.options().cloning)};
  EZ_ASSIGN(std::optional<Try> tried, best_try(sources, cancel, need == nullptr ? usual : *need));
  if (!tried) {
    request.start = start;  // a later commit might need an environment
    return std::optional<Prepared>();
  }
  EnvironmentPlan* plan = &tried->plan;
  Result<WorkspaceGround>& held = tried->held;
  if (need != nullptr) {
    need->lost_host = tried->lost_host;
    if (!need->lost_host.empty()) return held.error();
  }
  if (report != nullptr) report_on(*plan, tried->trouble, held.ok(), is_written_in, *report);
  const bool broken = !held.ok() && held.error().code() == Code::EnvironmentFailed && !tried->refused.empty();
  if (need != nullptr) need->tree_breaks_setup = broken;
  const bool may_fix =
      request.mode == WorkspaceMode::kWrite && (!item.prompt.empty() || !item.verify.empty());
  if (broken && may_fix) {
    if (std::optional<WorkspaceGround> older = store_.find(tried->refused)) {
      log.note(
          "the setup fails on this commit; the work begins in an older environment, where no check counts");
      plan->fit = EnvironmentFit::kStale;
      held = std::move(*older);
    }
  }
  if (held.ok()) {
    log.note("environment " + held->key() + (held->is_new() ? "" : ", prepared earlier") + ", as " +
             plan->asked_by + " asks");
    request.commit = commit;  // the run's branch may have moved on to other lock files meanwhile
    if (is_offline(item))
      plan->wish.env.insert(plan->wish.env.begin(), plan->offline.begin(), plan->offline.end());
    plan->image.reset();  // the environment has its own copy
    return std::optional(Prepared{std::move(*held), std::move(*plan)});
  }
  if (!plan->guessed || is_interruption(held.error())) return held.error();
  if (need != nullptr) need->failure = held.error().message();
  log.note("what " + plan->asked_by +
           " asks for could not be installed; the work goes on without it (`none` in "
           ".ez/environment.yaml asks for nothing)");
  return std::optional<Prepared>();
}

Status Environments::prepare(const Search& search, const std::string& folder) {
  const EnvironmentPlan& plan = search.plan;
  const protocol::WorkItem& item = search.item;
  LogSpool& log = search.log;
  if (plan.guessed) EZ_TRY(earlier_failure(search));
  if (!search.why.path.empty())
    log.note(line_safe(search.why.path) + " has changed, on which an earlier setup " +
             (search.why.fit == EnvironmentFit::kStale ? "depends" : "may depend"));
  if (const auto kept =
          renew_ ? std::nullopt : KeptPackages::find(store_, plan, search.git, item.workspace.base)) {
    log.note(
        "the dependencies are unchanged: their packages are kept, and only the project is installed again");
    Search renewal = search;
    renewal.kept = &*kept;
    Status renewed = install(renewal, folder);
    if (renewed.ok() || search.cancel.cancelled()) return renewed;
    const std::string& why = renewed.error().message();
    log.note("the kept packages do not serve: " + why.substr(0, why.find('\n')));
  }
  log.note("preparing an environment, once for all tasks that need it: " + title_of(plan));
  for (const std::string& note : plan.notes) log.note(note);
  return install(search, folder);
}

Status Environments::install(const Search& search, const std::string& folder) {
  const EnvironmentPlan& plan = search.plan;
  const protocol::WorkItem& item = search.item;
  LogSpool& log = search.log;
  const auto began = Steady::now();
  SetupSecrets secrets;
  EZ_TRY(secrets.load(search.need.secrets, item, plan, log, search.cancel));
  const std::string image = plan.image ? folder + "/image" : "";
  if (plan.image) {
    EZ_TRY(make_folders(image));
    EZ_TRY(environments::copy_tree(plan.image->files(), image));
  }
  EZ_ASSIGN(Workspace place,
            workspaces_.create(WorkspaceRequest{WorkspaceMode::kRead, item.run, item.task, item.attempt,
                                                item.workspace.repository, "", "", "", search.commit}));
  auto borrowed = lay_out_borrowed(plan, place, folder, workspaces_.options().cloning);
  std::optional<FinishedFolders> downloads;
  SetupWatch watch(place, plan);
  const auto make_spec = [&] {
    SandboxSpec spec;
    spec.directory = "/workspace";
    spec.environment = {{"LANG", "C.UTF-8"}, {"TMPDIR", "/tmp"}, {"USER", "ez"}};
    plan.apply(place, sandbox_.read_only(), spec);
    spec.environment.emplace_back("HOME", "/home/ez");
    place.show_in(spec);
    if (*borrowed) {
      spec.place = (*borrowed)->door();
      spec.measured.push_back(folder + "/borrowed");
    }
    if (downloads) downloads->show_in(spec);
    spec.image = {image, image};
    if (plan.image) spec.measured.push_back(image);
    spec.limits = item.sandbox;
    spec.limits.network = false;
    spec.limits.disk_mb = setup_disk_mb(item.sandbox);
    spec.timeout = plan.guessed ? milliseconds(kGuessLimit) : milliseconds(kSetupLimit);
    watch.apply(spec);
    return spec;
  };
  std::vector<std::string> written = {place.tree(), place.root() + "/home"};
  if (plan.image) written.push_back(image);
  const auto on_connect = [this, &search](const std::string& host, std::uint16_t port, bool reached) {
    for (auto* record : {&search.hosts, &hosts_}) record->note(host + ":" + std::to_string(port), reached);
  };
  SetupTrouble trouble;
  const auto said = [&](const std::string& failure) {
    const std::string text = trouble.text(plan, failure);
    return secrets.get() == nullptr ? text : secrets.get()->masked(text);
  };
  SetupScripts scripts{sandbox_,  item,       plan,   search.kept != nullptr, log, search.cancel,
                       make_spec, on_connect, trouble};
  Status ran = borrowed.ok() ? Status() : borrowed.error();
  if (ran.ok() && has_downloads(plan)) {
    downloads.emplace(plan, place, workspaces_.options().cloning);
    ran = downloads->mount_for_setup(*borrowed ? (*borrowed)->door() : PlaceDoor(), folder);
  }
  if (ran.ok() && secrets.get() != nullptr) ran = write_file(secret_mark(place), "");
  if (ran.ok() && search.kept != nullptr) ran = search.kept->copy_into(place, plan);
  if (ran.ok()) ran = scripts.run(watch, secrets, written, place);
  downloads.reset();
  if (borrowed.ok()) borrowed->reset();
  SetupInputs inputs = watch.finish(log);
  if (ran.ok() && search.kept != nullptr) ran = search.kept->complete(inputs, place);
  if (const Status room = check_disks(workspaces_, ""); !ran.ok() && !room.ok()) ran = room;
  const auto notes = [&]() -> Result<std::vector<std::string>> {
    if (ran.ok()) return workspaces_.become_ground(std::move(place), folder);
    [[maybe_unused]] const Status best_effort = workspaces_.remove(std::move(place));
    return ran.error();
  }();
  if (!notes.ok()) {
    const Error error = SetupTrouble::added_to(notes.error(), said(notes.error().message()));
    if (!plan.guessed || search.kept != nullptr || is_interruption(notes.error()) ||
        !search.hosts.lost(hosts_).empty())
      return error;
    inputs.shrink();
    const std::lock_guard lock(mutex_);
    if (failed_.size() >= kMaxFailedGuesses) failed_.pop_front();
    failed_.push_back(std::make_shared<const FailedGuess>(
        FailedGuess{plan.key + environments::machine_base({}), plan.wish.network, search.commit,
                    std::move(inputs), error, Steady::now()}));
    return error;
  }
  EZ_TRY(inputs.save(folder));
  const std::string gap = said("");
  if (!gap.empty()) EZ_TRY(write_file(folder + kTroubleFile, gap));
  if (!gap.empty() || scripts.lacks_service)
    EZ_TRY(write_file(folder + kMachineFile, environments::machine_base({})));
  EZ_TRY(KeptPackages::offer(folder, plan));
  for (const std::string& note : *notes) log.note(note);
  log.note("the environment is ready after " + seconds(Steady::now() - began));
  return {};
}

}  // namespace ez::agents
