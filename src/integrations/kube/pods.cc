#include "kube/pods.h"

#include <algorithm>

#include "base/json.h"
#include "base/rfc3339.h"
#include "base/sha256.h"

namespace ez::kube {
namespace {

using List = Value::List;
using Map = Value::Map;

constexpr const char* kGroupLabel = "ez-aigent.io/node-group";
constexpr const char* kRevisionLabel = "ez-aigent.io/revision";
constexpr int kProbePort = 8081;
constexpr std::int64_t kDeliverSeconds = 30;  // after the drain, for what is given back
constexpr std::int64_t kUnscheduledPatienceMs = 120'000;
// A warm pod takes no work until a claim has put its label on it.
constexpr const char* kAwaitClaim =
    R"(trap exit TERM; until [ -s /run/ez-claim/uid ]; do sleep 0.2; done; )"
    R"(read -r claim < /run/ez-claim/uid; exec ez "$@" --name "$POD_NAMESPACE.$claim")";

Value owned_by_agent(const Kind& kind, const Value& agent, const std::string& name, Value spec,
                     Map labels = {}) {
  Value object = kind.make(namespace_of(agent), name);
  labels.emplace_back(kAgentLabel, name_of(agent));
  set_at(object, "metadata.labels", std::move(labels));
  set_at(object, "metadata.ownerReferences",
         List{Map{{"apiVersion", kAgent.api},
                  {"kind", kAgent.name},
                  {"name", name_of(agent)},
                  {"uid", uid_of(agent)},
                  {"controller", true}}});
  object.set("spec", std::move(spec));
  return object;
}

Value worker_resources(const AgentSpec& spec, const fleet::Resources& needed) {
  Value resources = spec.resources;
  const auto request = [&](const std::string& name, const char* usual, std::int64_t amount,
                           const char* unit) {
    const bool learned = spec.vertical && amount > 0;
    const Value limit = at(resources, "limits." + name);
    if (!learned && (!limit.is_null() || !at(resources, "requests." + name).is_null())) return;
    const Value wanted = learned ? std::to_string(amount) + unit : usual;
    set_at(resources, "requests." + name,
           !limit.is_null() && parse_quantity(limit) < parse_quantity(wanted) ? limit : wanted);
  };
  request("memory", "512Mi", needed.memory_mb, "Mi");
  request("cpu", "250m", needed.millicores, "m");
  if (at(resources, "limits.memory").is_null()) {
    const Value sandboxes = std::to_string(spec.policy.capacity * 2048 + 256) + "Mi";  // their usual limit
    const Value requested = at(resources, "requests.memory");
    set_at(resources, "limits.memory",
           parse_quantity(requested) > parse_quantity(sandboxes) ? requested : sandboxes);
  }
  return resources;
}

List worker_environment(const Blueprint& plan) {
  List env;
  const auto add = [&env](const char* name, const char* path, Value value) {
    set_at(env.emplace_back(Map{{"name", name}}), path, std::move(value));
  };
  add("POD_NAME", "valueFrom.fieldRef.fieldPath", "metadata.name");
  add("POD_NAMESPACE", "valueFrom.fieldRef.fieldPath", "metadata.namespace");
  add("POD_IP", "valueFrom.fieldRef.fieldPath", "status.podIP");
  if (!plan.spec.mount_token)
    add("EZ_TOKEN", "valueFrom.secretKeyRef", Map{{"name", plan.spec.token_secret}, {"key", "EZ_TOKEN"}});
  add("EZ_SERVER", "value", plan.defaults.server);
  add("EZ_DATA", "value", "/var/lib/ez");
  add("HOME", "value", "/var/lib/ez");
  for (const Value& own : plan.spec.env) {
    std::erase_if(env, [&](const Value& usual) { return at(usual, "name") == at(own, "name"); });
    env.push_back(own);
  }
  return env;
}

Value worker_container(const Blueprint& plan, std::size_t site, const fleet::Resources& needed) {
  const AgentSpec& spec = plan.spec;
  List arguments{"agent", "--type=" + spec.type, "--capacity=" + std::to_string(spec.policy.capacity),
                 "--drain=" + std::to_string(spec.drain_seconds) + "s",
                 "--probes=$(POD_IP):" + std::to_string(kProbePort)};
  for (const std::string& capability : fleet::capabilities_at(spec.capabilities, {spec.sites[site]}))
    arguments.emplace_back("--capabilities=" + capability);
  if (!plan.warm) arguments.emplace_back("--name=$(POD_NAMESPACE).$(POD_NAME)");
  if (spec.mount_token) arguments.emplace_back("--token-file=/run/ez-key/EZ_TOKEN");
  arguments.insert(arguments.end(), spec.arguments.begin(), spec.arguments.end());
  Value container = Map{{"name", "agent"},
                        {"image", spec.image.empty() ? plan.defaults.image : spec.image},
                        {"command", plan.warm ? List{"sh", "-c", kAwaitClaim, "ez"} : List{"ez"}},
                        {"args", std::move(arguments)},
                        {"env", worker_environment(plan)},
                        {"resources", worker_resources(spec, needed)},
                        {"terminationMessagePolicy", "FallbackToLogsOnError"}};
  set_at(container, "securityContext.allowPrivilegeEscalation", false);
  set_at(container, "securityContext.readOnlyRootFilesystem", true);
  set_at(container, "securityContext.capabilities.drop", List{"ALL"});
  // The kernel gives a sandbox no /proc of its own while parts of the container's are covered.
  if (spec.nested_sandbox.value_or(false)) set_at(container, "securityContext.procMount", "Unmasked");
  if (plan.warm) return container;  // nothing listens while it waits
  const auto probe = [](const char* path, int period_s, int failures) {
    return Map{{"httpGet", Map{{"path", path}, {"port", kProbePort}}},
               {"periodSeconds", period_s},
               {"timeoutSeconds", 5},
               {"failureThreshold", failures}};
  };
  container.set("readinessProbe", probe("/readyz", 5, 3));
  container.set("livenessProbe", probe("/healthz", 20, 6));
  return container;
}

// The runtimes' default profiles refuse the namespaces and mounts of a sandbox.
Value pod_security(const AgentSpec& spec) {
  Value context = Map{{"runAsNonRoot", true}, {"runAsUser", spec.user}, {"runAsGroup", spec.group}};
  if (spec.volume_group != 0) context.set("fsGroup", spec.volume_group);
  set_at(context, "seccompProfile.type", "RuntimeDefault");
  const auto choose = [&](const char* field, const std::string& own) {
    if (!own.empty()) {
      context.set(field, Map{{"type", "Localhost"}, {"localhostProfile", own}});
    } else if (spec.nested_sandbox.value_or(false)) {
      context.set(field, Map{{"type", "Unconfined"}});
    }
  };
  choose("seccompProfile", spec.seccomp_profile);
  choose("appArmorProfile", spec.apparmor_profile);
  return context;
}

Value worker_pod_spec(const Blueprint& plan, std::size_t site, const fleet::Resources& needed) {
  const AgentSpec& spec = plan.spec;
  List volumes = spec.volumes;
  List mounts = spec.mounts;
  const auto mount = [&](const char* name, const char* folder, const char* path, Value source) {
    const auto replaces = [folder](const Value& own) { return text_at(own, "mountPath") == folder; };
    if (std::ranges::any_of(spec.mounts, replaces)) return;
    set_at(volumes.emplace_back(Map{{"name", name}}), path, std::move(source));
    mounts.emplace_back(Map{{"name", name}, {"mountPath", folder}});
  };
  mount("data", "/var/lib/ez", "emptyDir", Map{});
  mount("tmp", "/tmp", "emptyDir", Map{});
  if (!spec.config_map.empty()) mount("config", "/etc/ez", "configMap.name", spec.config_map);
  if (spec.mount_token) mount("ez-key", "/run/ez-key", "secret.secretName", spec.token_secret);
  if (plan.warm) {
    Value file = Map{{"path", "uid"}};
    set_at(file, "fieldRef.fieldPath", "metadata.labels['agents.x-k8s.io/claim-uid']");
    mount("claim", "/run/ez-claim", "downwardAPI.items", List{file});
  }
  Value container = worker_container(plan, site, needed);
  container.set("volumeMounts", std::move(mounts));

  Value pod = spec.placements[site];
  pod.set("containers", List{container});
  pod.set("volumes", std::move(volumes));
  pod.set("restartPolicy", "Never");  // the keeper decides whether and where
  pod.set("terminationGracePeriodSeconds", spec.drain_seconds + kDeliverSeconds);
  pod.set("automountServiceAccountToken", false);
  pod.set("enableServiceLinks", false);
  pod.set("shareProcessNamespace", true);  // so that the pause container reaps what sandboxes leave
  pod.set("securityContext", pod_security(spec));
  if (spec.nested_sandbox.value_or(false)) pod.set("hostUsers", false);  // Kubernetes unmasks /proc only then
  if (!spec.service_account.empty()) pod.set("serviceAccountName", spec.service_account);
  if (!spec.runtime_class.empty()) pod.set("runtimeClassName", spec.runtime_class);
  if (!spec.pull_secrets.empty()) pod.set("imagePullSecrets", spec.pull_secrets);
  return pod;
}

Value with_pod_metadata(Value pod, const AgentSpec& spec) {
  Value labels = at(pod, "metadata.labels");
  for (const auto& [key, value] : spec.labels) labels.set(key, value);
  if (!spec.labels.empty()) set_at(pod, "metadata.labels", std::move(labels));
  if (!spec.annotations.empty()) set_at(pod, "metadata.annotations", spec.annotations);
  return pod;
}

std::string worker_failure(const Value& worker, bool has_alternative, std::int64_t wall_ms) {
  if (holds(worker, "Finished")) return "its sandbox has ended";
  for (const Value& container : items_at(worker, "status.containerStatuses")) {
    const Value& end = at(container, "state.terminated");
    if (end.is_null() || text_at(container, "name") != "agent") continue;
    const std::string words = text_at(end, "message");
    if (const std::size_t said = words.rfind(kNoSandbox); said != std::string::npos) {
      return words.substr(said, std::min<std::size_t>(words.find('\n', said) - said, 300)) +
             "; see spec.nestedSandbox in docs/operate/kubernetes.md";
    }
    return "it ended with status " + std::to_string(end.int_or("exitCode", 0)) + " (" +
           text_at(end, "reason") + ") " +
           words.substr(words.size() - std::min<std::size_t>(words.size(), 400));
  }
  if (const std::string phase = text_at(worker, "status.phase"); phase == "Failed" || phase == "Succeeded")
    return "its pod has ended: " + text_at(worker, "status.reason");
  const Value& scheduled = condition_of(worker, "PodScheduled");
  const std::int64_t since_ms = parse_rfc3339(text_at(scheduled, "lastTransitionTime")).value_or(wall_ms);
  if (has_alternative && text_at(scheduled, "reason") == "Unschedulable" &&
      wall_ms - since_ms > kUnscheduledPatienceMs)
    return "no node has room for it";
  return "";
}

}  // namespace

std::string Blueprint::revision(std::size_t site) const {
  return sha256_hex(to_json(with_pod_metadata(worker_pod_spec(*this, site, {}), spec))).substr(0, 12);
}

Value Blueprint::worker(std::size_t site, const std::string& suffix, const fleet::Resources& needed) const {
  Value claim;
  set_at(claim, "warmPoolRef.name", companion_name(agent));
  const Value made = owned_by_agent(warm ? kClaim : kPod, agent, name_of(agent) + "-" + suffix,
                                    warm ? claim : worker_pod_spec(*this, site, needed),
                                    {{kGroupLabel, spec.sites[site].name}, {kRevisionLabel, revision(site)}});
  return warm ? made : with_pod_metadata(made, spec);
}

std::vector<std::pair<const Kind*, Value>> Blueprint::companions(std::int64_t workers) const {
  std::vector<std::pair<const Kind*, Value>> all;
  const auto add = [&](const Kind& kind, const Value& body) {
    all.emplace_back(&kind, owned_by_agent(kind, agent, companion_name(agent), body));
  };
  const Value labels = Map{{kAgentLabel, name_of(agent)}};
  // A number, since a share would be one of spec.replicas, which autoscaling leaves alone.
  add(kBudget, Map{{"minAvailable", workers * 3 / 4},
                   {"unhealthyPodEvictionPolicy", "AlwaysAllow"},
                   {"selector", Map{{"matchLabels", labels}}}});
  if (!warm) return all;
  // The managed network policy would keep workers from a server inside the cluster.
  Value sandbox = Map{{"networkPolicyManagement", "Unmanaged"}};
  set_at(sandbox, "podTemplate.metadata.labels", labels);
  set_at(sandbox, "podTemplate.spec", worker_pod_spec(*this, 0, {}));
  sandbox.set("podTemplate", with_pod_metadata(at(sandbox, "podTemplate"), spec));
  add(kSandboxTemplate, sandbox);
  Value pool = Map{{"replicas", spec.warm_replicas}};
  set_at(pool, "sandboxTemplateRef.name", companion_name(agent));
  set_at(pool, "updateStrategy.type", "Recreate");
  add(kWarmPool, pool);
  return all;
}

std::string companion_name(const Value& agent) { return name_of(agent) + "-ez"; }

bool is_claim(const Value& worker) { return worker.string_or("kind", "") == kClaim.name; }

bool is_owned_by(const Value& object, const std::string& uid) {
  const auto owners = items_at(object, "metadata.ownerReferences");
  return std::any_of(owners.begin(), owners.end(),
                     [&](const Value& owner) { return owner.string_or("uid", "") == uid; });
}

fleet::Member member_of(const Value& worker, const std::map<std::string, std::string>& revisions,
                        std::int64_t wall_ms) {
  const Value& labels = at(worker, "metadata.labels");
  fleet::Member member;
  member.name = namespace_of(worker) + "." + (is_claim(worker) ? uid_of(worker) : name_of(worker));
  member.site = labels.string_or(kGroupLabel, "");
  member.up = holds(worker, "Ready");
  member.stopping = is_deleted(worker);
  const auto revision = revisions.find(member.site);
  member.outdated = revision == revisions.end() || revision->second != labels.string_or(kRevisionLabel, "");
  member.failure = worker_failure(worker, revisions.size() > 1, wall_ms);
  // Its words go into a status, which the API server reads as YAML: that takes no control characters.
  std::replace_if(
      member.failure.begin(), member.failure.end(), [](unsigned char c) { return c < ' ' || c > '~'; }, ' ');
  return member;
}

}  // namespace ez::kube
