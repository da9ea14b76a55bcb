#include "knowledge/service.h"

#include "base/future.h"
#include "engine/engine.h"
#include "knowledge/run_facts.h"
#include "knowledge/same_repository.h"
#include "knowledge/store/neo4j_store.h"
#include "knowledge/store/shared_edits.h"
#include "knowledge/store/sqlite_store.h"
#include "knowledge/text.h"
#include "models/gateway/gateway.h"
#include "security/crypto/private_file.h"
#include "telemetry/log.h"

namespace ez::knowledge {
namespace {

constexpr std::chrono::seconds kPatienceOfAttempt{2};
constexpr std::chrono::seconds kPatienceOfPerson{25};
constexpr std::chrono::seconds kPatienceOfRenewal{60};
constexpr std::int64_t kModelRestUs = 30'000'000;

}  // namespace

Service::Service(Config config, const std::string& data, engine::Engine& engine, models::Gateway& gateway)
    : config_(std::move(config)),
      file_(data + "/knowledge.db"),
      gives_(config_.max_tokens > 0 && gateway.config().cassette_mode == models::CassetteMode::kOff),
      engine_(engine),
      graph_(config_.neo4j ? neo4j_store(*config_.neo4j) : with_shared_edits(sqlite_store(file_), data),
             config_.embedding_model.empty() ? std::string(kTermsModel) : config_.embedding_model),
      embedder_(gateway, config_.embedding_model),
      follower_(engine, graph_, config_.max_tasks, [this] { learning_.want(); }),
      renewing_("ez-vectors", std::chrono::minutes(5), [this] { return renew_vectors(); }),
      learning_(
          "ez-knowledge", std::chrono::seconds(15), [this] { return advance(); },
          [this] { return follower_.in_rush(); }) {
  engine.tell(&follower_);
}

void Service::start(Follower::Learned on_learned) {
  follower_.on_learned(std::move(on_learned));
  follower_.listen(true);
  if (config_.neo4j || !security::is_absent(file_)) learning_.want();
}

void Service::stop() {
  if (!follower_.behind() && !follower_.in_rush())
    (void)learning_.await(kPatienceOfAttempt);  // else the next start does it
  follower_.listen(false);
  graph_.cancel();
  embedder_.cancel();
  learning_.stop();
  renewing_.stop();
}

Status Service::advance() {
  EZ_TRY(follower_.advance());
  renewing_.want();
  return {};
}

Status Service::renew_vectors() {
  const auto embed = [this](const std::string& name_space,
                            const std::vector<Node>& tasks) -> Result<std::vector<std::string>> {
    const bool offline = config_.embedding_model.empty();
    std::vector<std::string> each;
    for (const Node& task : tasks)
      each.push_back(offline ? folded_vector(terms_of_task(task)) : task.text("text"));
    if (offline) return each;
    return embedder_.embed(name_space, each, kPatienceOfRenewal);
  };
  for (bool more = true; more && graph_.loaded();) {
    EZ_ASSIGN(more, graph_.renew_vectors(embed));
  }
  return {};
}

Result<Graph*> Service::current() {
  EZ_TRY(learning_.await(kPatienceOfPerson));
  return &graph_;
}

Result<TaskFacts> Service::task_of(Fence fence) {
  const auto ask = [this, fence](auto done) {
    engine_.read([fence, done](const core::State& state) {
      const auto lease = state.leases.find(fence);
      if (lease == state.leases.end() || lease->second.cancelled ||
          state.find_run(lease->second.run) == nullptr)
        return done(Error(Code::LeaseStale, "the lease of this key has ended"));
      done(engine::WorkTask{lease->second, state.share_run(lease->second.run)});
    });
  };
  EZ_ASSIGN(const engine::WorkTask work, future_of<engine::WorkTask>(ask).get());
  std::optional<TaskFacts> facts = facts_of(*work.run, work.lease.task);
  if (!facts || !gives_) return Error(Code::WrongState, "this task is given no knowledge");
  return std::move(*facts);
}

Result<Briefing> Service::tell(Fence fence, Search::Kind kind, const std::string& text) {
  EZ_ASSIGN(const TaskFacts task, task_of(fence));
  EZ_TRY(learning_.outcome());  // no attempt waits for a store that is known to be away
  if (follower_.behind() || !graph_.loaded()) (void)learning_.await(kPatienceOfAttempt);
  Search search{kind,
                task.name_space,
                task.repository,
                text.empty() ? task.text : clean_text(without_secrets(text), kMaxTaskTextBytes),
                "",
                task.run};
  search.same = same_repositories(task.repository, graph_.repositories_with_lessons(task.name_space));
  const std::int64_t now_us = system_clock().monotonic_us();
  if (!config_.embedding_model.empty() && kind != Search::kLessons && now_us >= model_rests_until_us_) {
    const auto vectors = embedder_.embed(task.name_space, {search.text}, kPatienceOfAttempt);
    if (vectors.ok()) {
      search.vector = vectors->front();
    } else {
      model_rests_until_us_ = now_us + kModelRestUs;
      EZ_LOG(kWarning, "knowledge", "searches go by words alone", {"error", vectors.error().to_string()});
    }
  }
  EZ_ASSIGN(const Findings findings, graph_.find(search));
  return write_briefing(findings, config_.max_tokens);
}

}  // namespace ez::knowledge
