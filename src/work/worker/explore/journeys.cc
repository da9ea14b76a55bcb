#include "worker/explore/journeys.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/json.h"
#include "base/picture.h"
#include "base/shortened.h"
#include "base/value_members.h"
#include "checks/acceptance/replay.h"
#include "orchestration/goal/exploration.h"
#include "sandbox/files.h"
#include "workplace/environment/known_services.h"
#include "workplace/product/product_use.h"
#include "workplace/visit.h"

namespace ez::agents {
namespace {

constexpr std::chrono::minutes kJourneysTime{8};  // agents wait ten for a tool
constexpr std::size_t kMaxJourneyFileBytes = 4 << 20;
constexpr std::size_t kMaxJourneyReason = 2'000;

Result<SandboxSpec> spec_without_files(const Workplace& place, const std::string& folder) {
  SandboxSpec spec = place.sandbox_spec();
  spec.mounts.clear();
  spec.links.clear();
  std::erase_if(spec.files, [](const auto& file) { return !file.first.starts_with("/etc/"); });
  for (const char* target : {"/tmp", "/home/ez", "/ez/artifacts"}) {
    EZ_TRY(make_folders(folder + target));
    spec.mounts.push_back({folder + target, target, true});
  }
  spec.measured.push_back(folder);
  spec.directory = "/tmp";
  EZ_TRY(write_acceptance_tools(place.ez_dir()));
  show_acceptance_tools(place.ez_dir(), spec);
  return spec;
}

// Empty where it is absent, a link, or too large.
std::string left_by_journeys(const std::string& folder, const std::string& name) {
  const auto file = open_beneath(folder + "/ez/artifacts", name);
  auto bytes = file.ok() ? read_all(file->get(), kMaxJourneyFileBytes) : file.error();
  return bytes.ok() ? std::move(*bytes) : "";
}

void read_journey_report(const std::string& folder, const std::string& printed, JourneyRun& run) {
  const Value report = parsed_or_null(left_by_journeys(folder, "report.json"));
  const Value::List& results = list_at(report, "journeys");
  for (std::size_t i = 0; i < run.journeys.size(); ++i) {
    const Value said = i < results.size() ? results[i] : Value::Map{{"why", "it did not run: " + printed}};
    Journey& journey = run.journeys[i];
    journey.result = said.string_or("result", "broken");
    journey.why = shortened(said.string_or("why", ""), kMaxJourneyReason);
    journey.place = said.string_or("place", "");
    journey.shown = said.string_or("shown", "");
    journey.pictures = std::min(static_cast<std::size_t>(said.int_or("pictures", 0)), kMaxPictures);
  }
  for (const std::string& name : texts_at(report, "pictures", kMaxPictures))
    run.pictures.push_back(left_by_journeys(folder, name));
  run.no_browser = report.string_or("no_browser", "");
}

std::string journey_scripts(const std::vector<Journey>& journeys) {
  Value::List scripts;
  for (const Journey& one : journeys)
    scripts.push_back(Value::Map{{"helpers", one.helpers}, {"script", one.script}});
  return to_json(Value(std::move(scripts)));
}

Status run_journeys_in(Workplace& place, Patience patience, JourneyRun& run) {
  EZ_ASSIGN(const RunningProduct* product, place.start_product());
  if (product == nullptr) return {};
  run.has_product = true;
  if (place.plan() != nullptr && place.absent_services().empty())
    run.services = usage_of_services(place.plan()->wish.services);
  const std::string folder = place.ez_dir() + "/journeys";
  EZ_ASSIGN(SandboxSpec spec, spec_without_files(place, folder));
  EZ_TRY(write_file(folder + "/tmp/journeys.json", journey_scripts(run.journeys)));
  spec.argv = {"/ez/acceptance/ez-accept", "--journeys", "/tmp/journeys.json"};
  if (patience == Patience::kTrial) spec.environment.emplace_back("EZ_ACCEPT_STEP_MS", "5000");
  std::string printed;
  const auto keep = [&printed](std::string_view bytes) {
    if (printed.size() < kMaxJourneyReason) printed.append(bytes);
  };
  EZ_ASSIGN(const SandboxOutcome ran, place.run_command(std::move(spec), kJourneysTime, keep));
  if (place.cancel().cancelled()) return Error(Code::TaskCancelled, "cancelled during a journey");
  if (ran.process.stopped) printed = ran.process.stopped->message();
  read_journey_report(folder, std::string(strip(printed)), run);
  return {};
}

}  // namespace

Result<JourneyRun> run_journeys(const Job& job, std::vector<Journey> journeys, Patience patience) {
  const protocol::WorkItem item = checks::acceptance_item(job.item);
  VisitRequest tree{workspace_of(item, job.item.goal->commit)};
  tree.quiet = true;
  JourneyRun run;
  run.journeys = std::move(journeys);
  const auto look = [&](Workplace& place) { return run_journeys_in(place, patience, run); };
  EZ_TRY(visit_tree(job.of(item), std::move(tree), look).status);
  return run;
}

Result<Journey> replay_journey(const Job& job, const Journey& journey) {
  EZ_ASSIGN(JourneyRun run, run_journeys(job, {journey}, Patience::kVerdict));
  if (!run.has_product) return no_product();
  Journey& replayed = run.journeys[0];
  job.log.note("replayed on a fresh product, " + replayed.result + ": " + replayed.name);
  if (!replayed.why.empty()) job.log.append(replayed.why + "\n");
  return std::move(replayed);
}

void store_page_pictures(const Job& job, const std::vector<std::string>& pictures,
                         const std::vector<Journey>& journeys,
                         std::vector<protocol::ArtifactRef>& artifacts) {
  const TemporaryFolder folder("pages");
  if (pictures.empty() || folder.path().empty()) return;
  const auto store = [&](const std::string& name, const std::string& bytes) {
    const std::string path = folder.path() + "/" + name;
    if (!write_file(path, bytes).ok()) return;
    auto stored =
        store_artifact(std::string(orchestration::goals::kPagePictures) + name, path, job.artifacts);
    if (stored.ok()) artifacts.push_back(std::move(*stored));
  };
  for (std::size_t i = 0; i < pictures.size(); ++i) {
    if (const auto info = picture_info(pictures[i]))
      store(std::to_string(i + 1) + "." + std::string(info->extension), pictures[i]);
  }
  store("taken-by.json", journey_scripts(journeys));  // clients take no name with a hyphen for a picture
}

Status retake_page_pictures(const Job& job, const std::string& sha256,
                            std::vector<protocol::ArtifactRef>& artifacts) {
  const TemporaryFolder folder("pages");
  if (folder.path().empty()) return Error(Code::IoFailed, "there is no temporary folder");
  EZ_TRY(job.artifacts.fetch(sha256, folder.path() + "/journeys"));
  EZ_ASSIGN(const std::string text, read_file(folder.path() + "/journeys", kMaxJourneyFileBytes));
  const Value scripts = parsed_or_null(text);
  if (!scripts.is_list()) return Error(Code::InvalidArgument, "their journeys cannot be read");
  std::vector<Journey> journeys;
  for (const Value& one : scripts.as_list())
    journeys.push_back(
        {"", std::string(one.string_or("helpers", "")), std::string(one.string_or("script", ""))});
  EZ_ASSIGN(const JourneyRun run, run_journeys(job, std::move(journeys), Patience::kTrial));
  store_page_pictures(job, run.pictures, run.journeys, artifacts);
  return {};
}

}  // namespace ez::agents
