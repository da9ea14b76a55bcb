#include "kube/resources.h"

#include <algorithm>
#include <set>

#include "base/fields.h"
#include "base/json.h"
#include "config/text.h"
#include "orchestration/file/parse.h"

namespace ez::kube {
namespace {

constexpr std::int64_t kDaySeconds = 86'400;
constexpr const char* kNotAName = "must be small letters, digits, - and _";

Error field_error(const std::string& field, const std::string& why) {
  return Error(Code::RequestInvalid, field + ": " + why);
}

Status read_autoscaling(const Value& given, AgentSpec& spec) {
  Fields fields(given, "spec.autoscaling");
  fleet::ScalePolicy& policy = spec.policy;
  policy.min_workers = fields.number("minReplicas", 1, 0, fleet::kMaxPoolWorkers);
  policy.max_workers =
      fields.number("maxReplicas", std::max<std::int64_t>(10, policy.min_workers), 1, fleet::kMaxPoolWorkers);
  if (policy.min_workers > policy.max_workers)
    fields.fail("minReplicas",
                "must not be more than maxReplicas, which is " + std::to_string(policy.max_workers));
  policy.target_queue_depth = fields.number("targetQueueDepth", 0, 1, fleet::kMaxQueueDepth);
  policy.target_wait_ms = fields.number("targetWaitSeconds", 0, 1, kDaySeconds) * 1000;
  policy.down_after_ms =
      fields.number("scaleDownAfterSeconds", policy.down_after_ms / 1000, 1, kDaySeconds) * 1000;
  spec.vertical = fields.flag("vertical", false);
  if (!fields.flag("enabled", false)) policy.min_workers = policy.max_workers = spec.replicas;
  return fields.done();
}

Status check_resources(const Value& resources) {
  Fields fields(resources, "spec.resources");
  for (const char* group : {"limits", "requests"}) {
    const Value amounts = fields.map(group);
    for (const auto& [name, amount] : amounts.as_map()) {
      const auto parsed = parse_quantity(amount);
      const Value* limit = at(resources, "limits").find(name);
      if (!parsed) fields.fail(group + ("." + name), "must be a quantity such as 2Gi or 500m");
      if (limit != nullptr && parsed > parse_quantity(*limit))
        fields.fail(group + ("." + name), "must not be more than its limit");
    }
  }
  return fields.done();
}

// What these fields say of nodes, added to `placement`.
Value read_placement(Fields& fields, Value placement) {
  const Value given = fields.map("nodeSelector");
  Value selector = at(placement, "nodeSelector");
  for (const auto& [label, value] : given.as_map()) selector.set(label, value);
  if (!selector.is_null()) placement.set("nodeSelector", selector);
  Value tolerations = at(placement, "tolerations");
  for (const Value& toleration : fields.list("tolerations", 64)) tolerations.push(toleration);
  if (!tolerations.is_null()) placement.set("tolerations", tolerations);
  return placement;
}

Status read_node_group(const Value& group, const Value& common, AgentSpec& spec) {
  Fields fields(group, "spec.nodeGroups[" + std::to_string(spec.sites.size()) + "]");
  fleet::Site site{fields.need_line("name", 63)};
  if (!is_dns_label(site.name)) fields.fail("name", "must be small letters, digits and -");
  for (const fleet::Site& earlier : spec.sites) {
    if (earlier.name == site.name) fields.fail("name", "is that of an earlier group");
  }
  site.max_workers = fields.number("maxReplicas", site.max_workers, 0, fleet::kMaxPoolWorkers);
  site.spot = fields.flag("spot", false);
  if (const Value cost = fields.any("cost"); !cost.is_null()) site.cost = parse_quantity(cost).value_or(-1);
  if (site.cost < 0) fields.fail("cost", "must be a number, 0 or more");
  spec.sites.push_back(std::move(site));
  spec.placements.push_back(read_placement(fields, common));
  return fields.done();
}

Value::Map read_pod_metadata(Fields& fields, const char* field) {
  const Value given = fields.map(field);
  for (const auto& [key, value] : given.as_map()) {
    if (!value.is_string()) fields.fail(field, "its values must be texts");
    if (key.starts_with("ez-aigent.io/") || key.starts_with("agents.x-k8s.io/"))
      fields.fail(field, "keys of ez-aigent.io and agents.x-k8s.io are reserved");
  }
  return given.as_map();
}

void read_pod_identity(Fields& fields, AgentSpec& spec) {
  spec.service_account = fields.line("serviceAccountName", 253);
  spec.user = fields.number("runAsUser", spec.user, 1, INT32_MAX);
  spec.group = fields.number("runAsGroup", spec.group, 1, INT32_MAX);
  spec.volume_group = fields.number("fsGroup", 0, 1, INT32_MAX);
  spec.annotations = read_pod_metadata(fields, "annotations");
  spec.labels = read_pod_metadata(fields, "labels");
}

void read_pod_volumes(Fields& fields, AgentSpec& spec) {
  spec.volumes = fields.list("volumes", 64);
  spec.mounts = fields.list("volumeMounts", 64);
  std::set<std::string> names{"data", "tmp", "config", "claim", "ez-key"};
  for (const Value& volume : spec.volumes) {
    const std::string name = text_at(volume, "name");
    if (!is_dns_label(name)) fields.fail("volumes", "each needs a name of small letters, digits and -");
    if (!names.insert(name).second) fields.fail("volumes", "the name " + name + " is taken");
  }
  for (const Value& mount : spec.mounts) {
    if (!text_at(mount, "mountPath").starts_with('/'))
      fields.fail("volumeMounts", "each needs an absolute mountPath");
  }
}

void read_pod_fields(Fields& fields, AgentSpec& spec) {
  spec.image = fields.line("image", 512);
  if (spec.image.find(' ') != std::string::npos) fields.fail("image", "must not have blanks");
  spec.token_secret = fields.line("tokenSecret", 253);
  if (spec.token_secret.empty()) spec.token_secret = "ez-agent";
  spec.mount_token = fields.flag("mountToken", false);
  spec.config_map = fields.line("configMap", 253);
  spec.runtime_class = fields.line("runtimeClassName", 253);
  spec.nested_sandbox = fields.boolean("nestedSandbox");
  spec.seccomp_profile = fields.line("seccompProfile", 253);
  spec.apparmor_profile = fields.line("appArmorProfile", 253);
  spec.arguments = fields.lines("args", 64, 4'096);
  for (const std::string& argument : spec.arguments) {
    for (const std::string own :
         {"--name", "--type", "--capacity", "--capabilities", "--drain", "--probes"}) {
      if (argument == own || argument.starts_with(own + "="))
        fields.fail("args", own + " is set by the operator");
    }
  }
  spec.env = fields.list("env", 256);
  spec.pull_secrets = fields.list("imagePullSecrets", 16);
  spec.resources = fields.map("resources");
}

}  // namespace

std::optional<double> parse_quantity(const Value& quantity) {
  constexpr std::pair<std::string_view, double> kSuffixes[] = {
      {"Ki", 0x1p10}, {"Mi", 0x1p20}, {"Gi", 0x1p30}, {"Ti", 0x1p40}, {"Pi", 0x1p50}, {"m", 1e-3},
      {"k", 1e3},     {"M", 1e6},     {"G", 1e9},     {"T", 1e12},    {"P", 1e15},    {"", 1}};
  const std::string text = quantity.is_string() ? quantity.as_string() : to_json(quantity);
  for (const auto& [suffix, factor] : kSuffixes) {
    const auto number =
        text.ends_with(suffix) ? parse_double(text.substr(0, text.size() - suffix.size())) : std::nullopt;
    // Dividing keeps 700m equal to 0.7.
    if (number && *number >= 0) return suffix == "m" ? *number / 1000 : *number * factor;
  }
  return std::nullopt;
}

Result<AgentSpec> read_agent(const Value& agent) {
  // With generateName there is none yet when the defaults are filled in.
  if (const std::string name = name_of(agent); !name.empty() && (!is_dns_label(name) || name.size() > 50))
    return field_error("metadata.name", "must be at most 50 small letters, digits and -");
  Fields fields(at(agent, "spec"), "spec");
  AgentSpec spec;
  spec.type = fields.need_line("type", 63);
  if (!config::is_name(spec.type)) fields.fail("type", kNotAName);
  if (spec.type == "merge") fields.fail("type", "the word merge is reserved");
  spec.capabilities = fields.lines("capabilities", fleet::kMaxPoolCapabilities, 63);
  if (!std::all_of(spec.capabilities.begin(), spec.capabilities.end(), config::is_name))
    fields.fail("capabilities", kNotAName);
  spec.replicas = fields.number("replicas", spec.replicas, 0, fleet::kMaxPoolWorkers);
  spec.policy.capacity = fields.number("capacity", 1, 1, fleet::kMaxWorkerCapacity);
  spec.drain_seconds = fields.number("drainSeconds", spec.drain_seconds, 1, 7 * kDaySeconds);
  spec.warm_replicas = fields.number("warmReplicas", 0, 0, fleet::kMaxPoolWorkers);
  read_pod_fields(fields, spec);
  read_pod_identity(fields, spec);
  read_pod_volumes(fields, spec);
  const Value autoscaling = fields.map("autoscaling");
  const Value placement = read_placement(fields, {});
  const Value::List& groups = fields.list("nodeGroups", fleet::kMaxSites);
  if (spec.warm_replicas > 0 && (!groups.empty() || autoscaling.bool_or("vertical", false)))
    fields.fail("warmReplicas", "does not go with nodeGroups or autoscaling.vertical");
  EZ_TRY(fields.done());
  EZ_TRY(read_autoscaling(autoscaling, spec));
  EZ_TRY(check_resources(spec.resources));
  for (const Value& group : groups) EZ_TRY(read_node_group(group, placement, spec));
  if (groups.empty()) {
    spec.sites.push_back({"default"});
    spec.placements.push_back(placement);
  }
  if (fleet::within_sites(spec.policy, spec.sites).min_workers < spec.policy.min_workers)
    return field_error("spec.nodeGroups",
                       "have no room for " + std::to_string(spec.policy.min_workers) + " replicas");
  return spec;
}

Status check_workflow(const Value& workflow) {
  const auto parsed = orchestration::parse_workflow(text_at(workflow, "spec.source"));
  if (!parsed.ok()) {
    const orchestration::Diagnostic& first = parsed.diagnostics.at(0);
    return field_error("spec.source", "line " + std::to_string(first.line) + ": " + first.message);
  }
  if (parsed.workflow->name != name_of(workflow))
    return field_error("spec.source", "its name must be that of the resource, not " + parsed.workflow->name);
  if (!parsed.workflow->files.empty())
    return field_error("spec.source", "a resource cannot bring `files` along");
  return {};
}

Result<Value> read_run(const Value& run) {
  Fields fields(at(run, "spec"), "spec");
  if (!config::is_name(fields.need_line("workflow", 63))) fields.fail("workflow", kNotAName);
  (void)fields.number("version", 0, 1, UINT32_MAX);
  (void)fields.map("inputs");
  if (const std::string priority = fields.line("priority", 16);
      !priority.empty() && !orchestration::parse_priority(priority))
    fields.fail("priority", "must be critical, high, normal, low or deferred");
  EZ_TRY(fields.done());
  return at(run, "spec");
}

}  // namespace ez::kube
