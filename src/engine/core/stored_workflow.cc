#include "core/stored_workflow.h"

#include "base/sha256.h"
#include "core/budget_shares.h"
#include "core/command.pb.h"
#include "core/final_check.h"
#include "core/knowledge_use.h"
#include "core/snapshot.pb.h"
#include "orchestration/file/parse.h"
#include "orchestration/file/used_outputs.h"

namespace ez::core {
namespace {

template <typename Message>
WorkflowDigest digest_of_content(const Message& message) {
  Sha256 hash;
  const auto add = [&hash](std::string_view part) {
    hash.update(std::to_string(part.size()) + ":");
    hash.update(part);
  };
  add(message.canonical());
  for (const pb::ShippedFile& file : message.files()) {
    add(file.path());
    add(file.sha256());
    add(std::to_string(file.mode()));
  }
  WorkflowDigest digest{};
  std::ranges::copy(hash.finish_hex(), digest.begin());
  return digest;
}

void encode_workflow(const WorkflowVersion& version, pb::WorkflowVersion& out) {
  out.set_namespace_(version.namespace_name);
  out.set_version(version.version);
  out.set_canonical(version.canonical);
  out.set_source(version.source);
  out.set_registered_ms(version.registered_ms);
  for (const ShippedFile& file : version.files) {
    pb::ShippedFile* slot = out.add_files();
    slot->set_path(file.path);
    slot->set_sha256(file.sha256);
    slot->set_mode(file.mode);
  }
}

void derive_from_definition(WorkflowVersion& version) {
  version.used_outputs = orchestration::used_outputs(*version.definition);
  version.authors = find_authors(*version.definition);
  version.sharers = count_sharers(*version.definition);
}

}  // namespace

WorkflowDigest workflow_digest(const pb::RegisterWorkflow& command) { return digest_of_content(command); }

Result<std::shared_ptr<WorkflowVersion>> decode_workflow(const pb::WorkflowVersion& in) {
  // Not make_shared: the weak pointer that stays would keep the whole allocation.
  std::shared_ptr<WorkflowVersion> version = std::make_unique<WorkflowVersion>();
  EZ_ASSIGN(version->definition, orchestration::from_canonical(in.canonical()));
  version->namespace_name = in.namespace_();
  version->version = in.version();
  version->canonical = in.canonical();
  version->source = in.source();
  version->registered_ms = in.registered_ms();
  for (const pb::ShippedFile& file : in.files())
    version->files.push_back({file.path(), file.sha256(), file.mode()});
  return version;
}

StoredWorkflow::StoredWorkflow(std::shared_ptr<WorkflowVersion> whole,
                               std::shared_ptr<WorkflowArchive> archive)
    : version(whole->version),
      queue(whole->queue),
      retention(whole->definition->retention),
      feeds_knowledge(uses_knowledge(*whole->definition)),
      has_files_(!whole->files.empty()),
      name_space_(whole->name_space),
      classes_(whole->classes),
      archive_(std::move(archive)),
      loaded_(whole) {
  derive_from_definition(*whole);
  pb::WorkflowVersion record;
  encode_workflow(*whole, record);
  digest_ = digest_of_content(record);
  size_ = record.ByteSizeLong();
  if (const auto place = archive_ ? archive_->put(record.SerializeAsString()) : std::nullopt) {
    place_ = *place;
    archive_->cache(std::move(whole));
  } else {
    resident_ = std::move(whole);
  }
}

void StoredWorkflow::encode(pb::WorkflowVersion& out) const {
  if (resident_) return encode_workflow(*resident_, out);
  EZ_CHECK(out.ParseFromString(archive_->get(place_, size_)), "an archived workflow does not parse");
}

std::vector<std::string> StoredWorkflow::file_hashes() const {
  std::vector<std::string> hashes;
  if (!has_files_) return hashes;
  pb::WorkflowVersion record;
  encode(record);
  for (const pb::ShippedFile& file : record.files()) hashes.push_back(file.sha256());
  return hashes;
}

std::shared_ptr<const WorkflowVersion> StoredWorkflow::load() const {
  const std::lock_guard lock(mutex_);
  if (auto held = loaded_.lock()) return held;
  pb::WorkflowVersion record;
  encode(record);
  const auto decoded = decode_workflow(record);
  EZ_CHECK(decoded.ok(), "a registered workflow no longer parses");
  WorkflowVersion& whole = **decoded;
  whole.classes = classes_;
  whole.name_space = name_space_;
  whole.queue = queue;
  derive_from_definition(whole);
  loaded_ = *decoded;
  archive_->cache(*decoded);
  return *decoded;
}

const WorkflowVersions& versions_of(const State& state, const std::string& namespace_name,
                                    const std::string& name) {
  static const WorkflowVersions none;
  const auto found = state.workflows.find({namespace_name, name});
  return found == state.workflows.end() ? none : found->second;
}

std::uint32_t equal_version(const WorkflowVersions& versions, const pb::RegisterWorkflow& command) {
  const auto same = std::ranges::find(versions, workflow_digest(command), &StoredWorkflow::digest);
  return same == versions.end() ? 0 : (*same)->version;
}

}  // namespace ez::core
