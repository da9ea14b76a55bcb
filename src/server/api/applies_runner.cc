#include "api/applies_runner.h"

#include <fcntl.h>
#include <unistd.h>

#include "api/mcp_backend.h"
#include "base/file_io.h"
#include "base/json.h"
#include "base/random.h"
#include "base/thread_name.h"
#include "base/value_members.h"
#include "jobs/apply_driver.h"
#include "jobs/apply_prepare.h"
#include "jobs/apply_states.h"
#include "sandbox/files.h"
#include "security/confinement.h"
#include "security/token_file.h"
#include "telemetry/log.h"

namespace ez::api {
namespace {

constexpr std::int64_t kMaxResumedApplyAgeMs = 24 * 3'600'000;

std::string pending_applies_folder(const Services& services) {
  return services.data_dir.string() + "/applies/pending";
}

Status write_pending_apply(const std::string& folder, const std::string& path, const std::string& text) {
  const std::string aside = path + ".new";
  EZ_TRY(agents::make_folders(folder));
  const UniqueFd file(::open(aside.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.valid() || !write_fully(file.get(), text) || ::fdatasync(file.get()) != 0 ||
      ::rename(aside.c_str(), path.c_str()) != 0)
    return system_error(Code::IoFailed, Code::DiskFull, "write of " + path, errno);
  EZ_TRY(sync_folder(folder));
  return sync_folder_above(folder);
}

class OwnersApply final : public jobs::ApplyHost {
 public:
  OwnersApply(Context& context, std::stop_token stop, std::string name_space, std::string path,
              ApplyRunner::Reply reply)
      : context_(context),
        stop_(std::move(stop)),
        name_space_(std::move(name_space)),
        path_(std::move(path)),
        reply_(std::move(reply)) {}

  Status run(jobs::ApplyProgress& progress) {
    for (std::size_t i = 0; i < progress.jobs.size(); ++i) {
      if (progress.jobs[i].stage == jobs::JobToApply::Stage::kDone && !reply_) kept_.push_back(i);
    }
    Status driven = jobs::drive_apply(*this, progress);
    if (is_stopping() && !reply_) return {};
    end(progress);
    if (progress.jobs.empty() && !driven.ok()) return driven;
    if (reply_) reply_(progress);
    return {};
  }

  void end(const jobs::ApplyProgress& progress) {
    if (::unlink(path_.c_str()) == 0) (void)sync_folder_above(path_);
    jobs::keep_apply_states(context_.services.data_dir, progress, kept_);
  }

  Result<Value> get(const std::string& target) override {
    EZ_ASSIGN(http::Admission owner, admission());
    return McpBackend(context_, std::move(owner), stop_).get(target);
  }
  Result<Value> post(const std::string& target, const Value& body) override {
    EZ_ASSIGN(http::Admission owner, admission());
    return McpBackend(context_, std::move(owner), stop_).post(target, body);
  }
  Status prepare(jobs::ApplyProgress& progress) override {
    return jobs::prepare_apply(std::bind_front(&OwnersApply::get, this), {}, progress);
  }
  Status begin_wait(const jobs::ApplyProgress& progress) override {
    const Services& services = context_.services;
    const Value stored = Value::Map{{"namespace", name_space_},
                                    {"at_ms", services.clock.now_ms()},
                                    {"progress", jobs::progress_value(progress)}};
    EZ_TRY(write_pending_apply(pending_applies_folder(services), path_, to_json(stored)));
    jobs::keep_apply_states(services.data_dir, progress, kept_);
    if (reply_) std::exchange(reply_, nullptr)(progress);
    return {};
  }
  [[nodiscard]] bool is_stopping() const override { return stop_.stop_requested(); }

 private:
  // The request that ordered it may be long gone.
  Result<http::Admission> admission() const {
    http::Admission owner;
    EZ_ASSIGN(owner.token, security::read_token(context_.services.data_dir / "token"));
    owner.name_space = name_space_;
    owner.address = "127.0.0.1";
    return owner;
  }

  Context& context_;
  const std::stop_token stop_;
  const std::string name_space_, path_;
  ApplyRunner::Reply reply_;
  std::vector<std::size_t> kept_;
};

Status resume_pending_apply(Context& context, const std::string& path, const std::stop_token& stop) {
  EZ_ASSIGN(const std::string text, agents::read_file(path, JsonLimits().max_bytes));
  const Value stored = parsed_or_null(text);
  Result<jobs::ApplyProgress> progress = jobs::read_progress(member_at(stored, "progress"));
  if (!progress.ok()) {
    ::unlink(path.c_str());
    return progress.error().in(path);
  }
  OwnersApply apply(context, stop, std::string(stored.string_or("namespace", "")), path, nullptr);
  Status allowed =
      security::confine_repository(progress->landing.applying.repository, context.services.repository_roots);
  if (context.services.clock.now_ms() - stored.int_or("at_ms", 0) > kMaxResumedApplyAgeMs)
    allowed = Error(Code::CallCancelled, "the server stopped during the apply, more than a day ago",
                    "Apply the job again.");
  if (allowed.ok()) return apply.run(*progress);
  jobs::abandon_apply(*progress, allowed.error());
  apply.end(*progress);
  return {};
}

}  // namespace

void ApplyRunner::spawn(const DeferredPtr& answer, Work work) {
  const auto fail = [answer](const Error& error) {
    if (answer) return answer->problem(error);
    EZ_LOG(kWarning, "applies", "not resumed", {"error", error.to_string()});
  };
  const std::lock_guard lock(mutex_);
  slots_.remove_if([](const Slot& slot) { return slot.is_over.load(); });
  if (is_stopped_) return fail(Error(Code::ShuttingDown, "the server is stopping"));
  if (slots_.size() >= kMaxThreads) return fail(overloaded("too many applies are under way"));
  Slot& slot = slots_.emplace_back();
  slot.thread = std::jthread([&slot, fail, task = std::move(work)](const std::stop_token& token) {
    name_thread("ez-apply");
    if (const Status done = task(token); !done.ok()) fail(done.error());
    slot.is_over = true;
  });
}

Status ApplyRunner::carry_out(const std::stop_token& stop, const std::string& name_space,
                              jobs::ApplyProgress progress, Reply reply) {
  const std::string path =
      pending_applies_folder(context_.services) + "/" + std::to_string(system_random().next()) + ".json";
  return OwnersApply(context_, stop, name_space, path, std::move(reply)).run(progress);
}

void ApplyRunner::resume() {
  const std::string folder = pending_applies_folder(context_.services) + "/";
  for (const std::string& name : agents::list_files(folder, 2 * kMaxThreads).files) {
    if (name.ends_with(".json"))
      spawn(nullptr, std::bind_front(resume_pending_apply, std::ref(context_), folder + name));
  }
}

void ApplyRunner::stop() {
  std::list<Slot> ending;  // joined after the lock is free
  const std::lock_guard lock(mutex_);
  is_stopped_ = true;
  ending.swap(slots_);
  for (Slot& slot : ending) slot.thread.request_stop();
}

}  // namespace ez::api
