#include "forge/webhook.h"

#include <algorithm>

#include "base/base64.h"
#include "base/foreign_json.h"
#include "base/hex.h"
#include "forge/connection.h"
#include "security/crypto/primitives.h"
#include "security/token_file.h"

namespace ez::forge {
namespace {

constexpr std::string_view kBranchRefs = "refs/heads/";

std::string hub_signature(const std::string& secret, std::string_view body) {
  return "sha256=" + to_hex(security::hmac_sha256(secret, body));
}

// GitLab's signing token follows the Standard Webhooks specification.
bool has_standard_signature(std::string_view secret, const HeaderLookup& header, std::string_view body,
                            std::int64_t now_ms) {
  constexpr std::string_view kPrefix = "whsec_";
  constexpr std::int64_t kToleranceSeconds = 300;
  if (!secret.starts_with(kPrefix)) return false;
  const std::string key = from_base64(secret.substr(kPrefix.size())).value_or("");
  const std::string time(header("webhook-timestamp"));
  if (key.empty() || std::abs(leading_number(time) - now_ms / 1000) > kToleranceSeconds) return false;
  const std::string message = std::string(header("webhook-id")) + "." + time + "." + std::string(body);
  const std::string expected = "v1," + to_base64(security::hmac_sha256(key, message));
  for (std::string_view rest = header("webhook-signature"); !rest.empty();) {
    const std::string_view signature = rest.substr(0, rest.find(' '));
    if (security::same_secret(signature, expected)) return true;
    rest.remove_prefix(std::min(signature.size() + 1, rest.size()));
  }
  return false;
}

template <typename Item>
void add_subject(std::vector<Item>& items, const Item& item) {
  constexpr std::size_t kMaxSubjects = 100;
  if (item != Item() && items.size() < kMaxSubjects && std::ranges::count(items, item) == 0)
    items.push_back(item);
}

void add_pushed_ref(WebhookSubject& subject, const std::string& ref) {
  if (const std::int64_t number = request_of_ref(ref); number != 0)
    return add_subject(subject.requests, number);
  if (!ref.starts_with(kBranchRefs)) return;
  subject.is_push = true;
  add_subject(subject.branches, ref.substr(kBranchRefs.size()));
}

void read_github_style_event(const Value& event, WebhookSubject& subject) {
  add_subject(subject.requests, member_at(event, "pull_request").int_or("number", 0));
  add_subject(member_at(event, "issue.pull_request").is_null() ? subject.issues : subject.requests,
              member_at(event, "issue").int_or("number", 0));
  add_subject(subject.commits, text_at(event, "sha"));
  add_subject(subject.requests, request_of_ref(text_at(event, "merge_group.head_ref")));
  for (const std::string_view key :
       {"check_run", "check_suite", "workflow_run", "workflow_job", "merge_group"}) {
    const Value& part = member_at(event, key);
    add_subject(subject.commits, text_at(part, "head_sha"));
    for (const Value& request : list_at(part, "pull_requests"))
      add_subject(subject.requests, request.int_or("number", 0));
  }
  const std::string ref = text_at(event, "ref");
  const bool is_short = text_at(event, "ref_type") == "branch" && !ref.starts_with(kBranchRefs);
  add_pushed_ref(subject, is_short ? std::string(kBranchRefs) + ref : ref);
}

void read_gitlab_event(const Value& event, WebhookSubject& subject) {
  const std::string kind = text_at(event, "object_kind");
  const Value& object = kind == "build" ? event : member_at(event, "object_attributes");
  add_subject(subject.requests, member_at(event, "merge_request").int_or("iid", 0));
  add_subject(subject.issues, member_at(event, "issue").int_or("iid", 0));
  if (kind == "merge_request") add_subject(subject.requests, object.int_or("iid", 0));
  if (kind == "issue" || kind == "work_item") add_subject(subject.issues, object.int_or("iid", 0));
  if (kind == "push") add_pushed_ref(subject, text_at(event, "ref"));
  if (kind != "pipeline" && kind != "build") return;
  add_subject(subject.commits, text_at(object, "sha"));
  add_subject(subject.requests, request_of_ref(text_at(object, "ref")));
}

// The signed body says when it was sent.
bool has_linear_signature(const std::string& secret, const HeaderLookup& header, std::string_view body,
                          std::int64_t now_ms) {
  constexpr std::int64_t kToleranceMs = 60'000;
  if (!security::same_secret("sha256=" + std::string(header("Linear-Signature")),
                             hub_signature(secret, body)))
    return false;
  const auto event = parse_foreign_json(body);
  return event.ok() && std::abs(leading_number(text_at(*event, "webhookTimestamp")) - now_ms) <= kToleranceMs;
}

}  // namespace

bool is_authentic_webhook(ForgeType type, const std::string& secret, const HeaderLookup& header,
                          std::string_view body, std::int64_t now_ms) {
  if (type == ForgeType::kLinear) return has_linear_signature(secret, header, body, now_ms);
  if (is_tracker(type)) return security::same_secret(header("X-Hub-Signature"), hub_signature(secret, body));
  if (type != ForgeType::kGitLab)
    return security::same_secret(header("X-Hub-Signature-256"), hub_signature(secret, body));
  return security::same_secret(header("X-Gitlab-Token"), secret) ||
         has_standard_signature(secret, header, body, now_ms);
}

Result<WebhookSubject> webhook_subject(const ForgeSettings& forge, const HeaderLookup& header,
                                       std::string_view body) {
  EZ_ASSIGN(const Value event, parse_foreign_json(body));
  const bool gitlab = forge.type == ForgeType::kGitLab;
  WebhookSubject subject;
  if (is_tracker(forge.type)) {
    const std::string key = text_at(event, "issue.key") + text_at(event, "data.identifier") +
                            text_at(event, "data.issue.identifier");
    subject.tracker = project_url(forge, key.substr(0, key.find('-')));
    return subject;
  }
  subject.repository =
      forge.url + "/" + text_at(event, gitlab ? "project.path_with_namespace" : "repository.full_name");
  (gitlab ? read_gitlab_event : read_github_style_event)(event, subject);
  // Gitea sends GitHub's header too.
  const std::string_view kind = gitlab ? event.string_or("object_kind", "") : header("X-GitHub-Event");
  const bool names_nothing =
      subject.requests.empty() && subject.issues.empty() && subject.commits.empty() && !subject.is_push;
  subject.is_about_repository = names_nothing && (kind.empty() || kind == "repository");
  return subject;
}

std::int64_t request_of_ref(std::string_view ref) {
  constexpr std::string_view kGitLabRefs = "refs/merge-requests/";
  if (ref.starts_with(kGitLabRefs)) return leading_number(ref.substr(kGitLabRefs.size()));
  if (ref.starts_with(kBranchRefs)) ref.remove_prefix(kBranchRefs.size());
  if (!ref.starts_with("gh-readonly-queue/")) return 0;
  const std::string_view last = ref.substr(ref.rfind('/') + 1);  // pr-NUMBER-COMMIT
  return last.starts_with("pr-") ? leading_number(last.substr(3)) : 0;
}

}  // namespace ez::forge
