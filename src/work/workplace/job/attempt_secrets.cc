#include "workplace/job/attempt_secrets.h"

#include <fcntl.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <set>

#include "base/clock.h"
#include "sandbox/files.h"
#include "sandbox/sandbox_command.h"
#include "workplace/job/job.h"
#include "workplace/job/secret_forms.h"

namespace ez::agents {
namespace {

constexpr std::chrono::milliseconds kFetchPause{1'000};
constexpr std::chrono::minutes kFetchPatience{5};
constexpr std::int64_t kPutOffStepMs = 2'000;
constexpr std::int64_t kLongestPutOffMs = 60'000;

// A task waits for Vault in the queue, where it holds no slot. A merge cannot.
bool is_put_off(const protocol::WorkItem& item, const Error& error) {
  return error.code() == Code::VaultUnreachable && item.kind == protocol::WorkKind::kExecute;
}

bool needs_secrets(const protocol::WorkItem& item) {
  return !item.secrets.empty() && (item.kind == protocol::WorkKind::kExecute || !item.merge.verify.empty());
}

Result<Value> fetch_patiently(SecretPort& source, const protocol::WorkItem& item,
                              const Cancellation& cancel) {
  const auto until = std::chrono::steady_clock::now() + kFetchPatience;
  while (true) {
    auto fetched = source.fetch(item, cancel);
    if (fetched.ok() || is_put_off(item, fetched.error())) return fetched;
    const bool again = fetched.error().retry() || fetched.error().code() == Code::OutcomeUnknown;
    if (!again || std::chrono::steady_clock::now() > until || cancel.wait_for(kFetchPause)) return fetched;
  }
}

protocol::TaskResult not_begun(const protocol::WorkItem& item, const Error& error, bool cancelled) {
  if (cancelled) {
    return failure_of(item, protocol::Outcome::kCancelled,
                      Error(Code::TaskCancelled, "cancelled while it waited for its secrets"));
  }
  protocol::TaskResult result = failure_of(item, protocol::Outcome::kFailed, error);
  result.final = !error.retry();
  if (is_put_off(item, error)) {
    result.not_before_ms =
        system_clock().now_ms() +
        std::min(kLongestPutOffMs, kPutOffStepMs * static_cast<std::int64_t>(item.attempt));
  }
  return result;
}

class MaskedArtifacts final : public ArtifactPort {
 public:
  MaskedArtifacts(ArtifactPort& inner, const AttemptSecrets& secrets, LogSpool& log)
      : inner_(inner), secrets_(secrets), log_(log) {}

  Status fetch(const std::string& sha256, const std::string& path) override {
    return inner_.fetch(sha256, path);
  }

  Result<protocol::ArtifactRef> store(const std::string& path) override {
    const auto mask = secrets_.guarded();
    if (!mask) return inner_.store(path);
    const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.valid()) return system_error(Code::IoFailed, Code::IoFailed, "open " + path, errno);
    EZ_ASSIGN(const bool found, mask->scan(file.get()));
    if (!found) return inner_.store(path);
    const TemporaryFolder folder("artifact");
    if (folder.path().empty()) return Error(Code::IoFailed, "no temporary folder for an artifact");
    const std::string masked = folder.path() + "/masked";
    const UniqueFd copy(::open(masked.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (!copy.valid()) return system_error(Code::IoFailed, Code::DiskFull, "create " + masked, errno);
    EZ_TRY(mask->scan(file.get(), copy.get()));
    log_.note("a secret was cut out of an artifact");
    return inner_.store(masked);
  }

 private:
  ArtifactPort& inner_;
  const AttemptSecrets& secrets_;
  LogSpool& log_;
};

}  // namespace

protocol::TaskResult AttemptSecrets::around(const SecretSources& sources, const Job& job, const Work& work) {
  source_ = sources.server;
  const bool sealed = sources.sealed != nullptr && sources.sealed->are_in(job.item);
  const auto work_on = [&](const protocol::WorkItem& item) {
    MaskedArtifacts artifacts(job.artifacts, *this, job.log);
    protocol::TaskResult result =
        work({job.host, item, job.log, job.cancel, artifacts, *this, job.began, {}, job.waits});
    cut_from(result);
    return result;
  };
  if (!needs_secrets(job.item) && !sealed) return work_on(job.item);
  protocol::WorkItem opened = job.item;
  if (const Status loaded = load(sources, opened, job.log, job.cancel); !loaded.ok()) {
    job.log.note(loaded.error().to_string());
    return not_begun(job.item, loaded.error(), job.cancel.cancelled());
  }
  job.log.mask(mask_);
  return work_on(opened);
}

Status AttemptSecrets::load(const SecretSources& sources, protocol::WorkItem& item, LogSpool& log,
                            const Cancellation& cancel) {
  std::vector<std::string> values;
  if (sources.sealed != nullptr) {
    EZ_ASSIGN(values, sources.sealed->open(item));
  }
  if (sources.server == nullptr) {
    log.note("this runs without the task's secrets: only an attempt gets them");
  } else if (needs_secrets(item)) {
    EZ_ASSIGN(const Value fetched, fetch_patiently(*sources.server, item, cancel));
    EZ_TRY(take(fetched, item.secrets, values));
  }
  return make_mask(values, log);
}

Status AttemptSecrets::load_only(SecretPort& source, const protocol::WorkItem& item,
                                 const std::vector<protocol::SecretNeed>& needs, LogSpool& log,
                                 const Cancellation& cancel) {
  EZ_ASSIGN(const Value fetched, fetch_patiently(source, item, cancel));
  std::vector<std::string> values;
  EZ_TRY(take(fetched, needs, values));
  return make_mask(values, log);
}

Status AttemptSecrets::take(const Value& fetched, const std::vector<protocol::SecretNeed>& needs,
                            std::vector<std::string>& values) {
  for (const protocol::SecretNeed& need : needs) {
    const Value* fields = fetched.find(need.name);
    if (fields == nullptr || !fields->is_map())
      return Error(Code::SecretNotFound, "the server did not send the secret " + need.name);
    for (const auto& field : fields->as_map())
      add(need, field.first, values.emplace_back(fields->string_or(field.first, "")));
  }
  return {};
}

Status AttemptSecrets::make_mask(const std::vector<std::string>& values, LogSpool& log) {
  std::size_t bytes = 0;
  for (const std::string& value : values) {
    bytes += value.size();
    if (!value.empty() && value.size() < kMinMaskedBytes)
      log.note("a secret value is too short to be cut out");
  }
  if (bytes > kMaxAttemptSecretBytes) {
    return Error(Code::PayloadTooLarge, "the task's secrets have more than " +
                                            std::to_string(kMaxAttemptSecretBytes) + " bytes together");
  }
  guarded_ = mask_ = std::make_shared<const SecretMask>(values);
  guarded_values_ = values;
  return {};
}

Status AttemptSecrets::add_guarded(const std::vector<std::string>& tokens, LogSpool& log) const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> values = guarded_values_;
  for (const std::string& token : tokens) {
    if (std::ranges::count(values, token) == 0) values.push_back(token);
  }
  if (values.size() == guarded_values_.size()) return {};
  std::size_t bytes = 0;
  for (const std::string& value : values) bytes += value.size();
  if (bytes > 2 * kMaxAttemptSecretBytes)
    return Error(Code::PayloadTooLarge,
                 "the agent's sign-in has more tokens than can be kept out of its work");
  guarded_ = std::make_shared<const SecretMask>(values);
  guarded_values_ = std::move(values);
  log.mask(guarded_);
  return {};
}

std::shared_ptr<const SecretMask> AttemptSecrets::guarded() const {
  const std::lock_guard lock(mutex_);
  return guarded_;
}

std::string AttemptSecrets::masked(std::string_view text) const {
  const auto all = guarded();
  return all ? all->text(text) : std::string(text);
}

void AttemptSecrets::add(const protocol::SecretNeed& need, const std::string& field,
                         const std::string& value) {
  std::string variable = field == "value" ? need.variable : need.variable + "_" + field;
  for (std::size_t i = need.variable.size(); i < variable.size(); ++i) {
    const auto c = static_cast<unsigned char>(variable[i]);
    variable[i] = std::isalnum(c) != 0 ? static_cast<char>(std::toupper(c)) : '_';
  }
  const std::string path = std::string(kSecretFiles) + variable;
  if (need.as_file) files_.emplace_back(path, value);
  variables_.emplace_back(variable, need.as_file ? path : value);
}

void AttemptSecrets::show_in(SandboxSpec& spec) const {
  spec.environment.insert(spec.environment.end(), variables_.begin(), variables_.end());
  spec.files.insert(spec.files.end(), files_.begin(), files_.end());
}

Result<SandboxOutcome> AttemptSecrets::run(const Sandbox& sandbox, SandboxSpec spec,
                                           const Sandbox::Sink& sink, const Cancellation& cancel) const {
  const auto all = guarded();
  if (!all) return sandbox.run(spec, sink, &cancel);
  const auto pass = [](const Sandbox::Sink& to, const std::string& bytes) {
    if (to && !bytes.empty()) to(bytes);
  };
  MaskedStream output(*all);
  MaskedStream errors(*all);
  const Sandbox::Sink error_sink = spec.errors;
  if (error_sink) spec.errors = [&](std::string_view bytes) { pass(error_sink, errors.feed(bytes)); };
  auto outcome = sandbox.run(
      spec, [&](std::string_view bytes) { pass(sink, output.feed(bytes)); }, &cancel);
  pass(sink, output.finish());
  pass(error_sink, errors.finish());
  return outcome;
}

void AttemptSecrets::cut_from(protocol::TaskResult& result) const {
  const auto all = guarded();
  if (!all) return;
  const auto cut = [&](std::string& text) { text = all->text(text); };
  for (std::string* text : {&result.error_message, &result.findings, &result.conflict}) cut(*text);
  for (protocol::ResolverTry& each : result.resolver_tries) cut(each.error_message);
  const auto cut_findings = [&](auto& said) {
    for (Remark& remark : said.remarks) {
      cut(remark.text);
      std::for_each(remark.files.begin(), remark.files.end(), cut);
    }
    said.evidence = all->value(said.evidence);
  };
  cut_findings(result);
  std::ranges::for_each(result.changes, cut_findings);
  std::set<std::string> names;
  for (protocol::ArtifactRef& artifact : result.artifacts) {
    cut(artifact.name);
    const std::string name = artifact.name;
    for (int number = 2; !names.insert(artifact.name).second; ++number)
      artifact.name = name + "." + std::to_string(number);
  }
}

}  // namespace ez::agents
