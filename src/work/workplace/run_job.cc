#include "workplace/run_job.h"

#include <unistd.h>

#include <cstdlib>

#include "base/shortened.h"
#include "sandbox/timed_step.h"
#include "workplace/environment/described_item.h"
#include "workplace/job/disk_watch.h"
#include "workplace/job/setup_report.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxReportedCheck = 500;

// The log lies outside of the workspace, which is removed before the upload ends; its name goes at once.
std::unique_ptr<LogSpool> open_unnamed_spool(LogPort& port, const std::string& parent) {
  std::string name = parent + "/ez-log-XXXXXX";
  const char* folder = ::mkdtemp(name.data());
  if (folder == nullptr) return nullptr;
  const std::string path = std::string(folder) + "/log";
  auto opened = LogSpool::open(path, port);
  ::unlink(path.c_str());
  ::rmdir(folder);
  return opened.ok() ? std::move(*opened) : nullptr;
}

// Transfers wait for room, here or at the server.
class PatientArtifacts final : public ArtifactPort {
 public:
  explicit PatientArtifacts(const Job& job) : job_(job) {}
  Status fetch(const std::string& sha256, const std::string& path) override {
    return retry_on_full_disk(job_, [&] { return job_.artifacts.fetch(sha256, path); });
  }
  Result<protocol::ArtifactRef> store(const std::string& path) override {
    return retry_on_full_disk<protocol::ArtifactRef>(job_, [&] { return job_.artifacts.store(path); });
  }

 private:
  const Job job_;
};

}  // namespace

protocol::TaskResult run_job(const JobRequest& request, const AttemptSecrets::Work& work) {
  const auto began = std::chrono::steady_clock::now();
  StepRecorder steps;
  AttemptSecrets secrets;
  protocol::TaskResult result;
  std::unique_ptr<LogSpool> log = open_unnamed_spool(request.log, "/tmp");
  if (!log) log = open_unnamed_spool(request.log, "/dev/shm");  // a job needs a log to wait for room in /tmp
  if (log) {
    const DescribedItem described = described_item(request.item);
    for (const std::string& note : described.notes) log->note(note);
    DiskWatch disk;
    Host host = request.host;
    host.disk = &disk;
    SetupReport setup;
    host.setup = &setup;
    const auto job_with = [&](ArtifactPort& port) {
      return Job{host, described.item, *log, request.cancel, port, secrets, began, {}, request.waits};
    };
    PatientArtifacts artifacts(job_with(request.artifacts));
    const Job job = job_with(artifacts);
    wait_for_disk(job);
    result = secrets.around(request.secrets, job, [&](const Job& with_secrets) {
      protocol::TaskResult done = work(with_secrets);
      setup.add_to(done);
      return done;
    });
    if (!described.new_check.empty() && result.evidence.is_map())
      result.evidence.set("project_check", shortened(described.new_check, kMaxReportedCheck));
    // A log that did not arrive whole does not undo the work; the server sees by its size what is missing.
    [[maybe_unused]] const Status arrived = log->finish(kLogWait);
  } else {
    result = failure_of(request.item, protocol::Outcome::kFailed,
                        Error(Code::IoFailed, "no place for the task's log in /tmp"));
  }
  result.spans = steps.spans();
  result.duration_ms = (std::chrono::steady_clock::now() - began) / std::chrono::milliseconds(1);
  return result;
}

}  // namespace ez::agents
