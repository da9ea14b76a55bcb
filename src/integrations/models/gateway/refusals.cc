// A call whose provider refuses members of the request by name is repeated without them, and so is one
// with images for a model that takes none.
#include <algorithm>

#include "base/ascii.h"
#include "models/dialect/images.h"
#include "models/gateway/call.h"
#include "telemetry/log.h"

namespace ez::models {
namespace {

constexpr std::uint32_t kMaxRefusalsOfCall = 16;  // some providers name one member at a time
constexpr std::size_t kMaxRefusedOfModel = 64;
constexpr std::size_t kMaxModelsWithRefusals = 256;
constexpr std::int64_t kRefusalsKeptMs = 24 * 3'600'000;
constexpr const char* kOfImages = "\nimages";  // behind a key of the memory

}  // namespace

RefusedMembers RefusalMemory::recall(const std::string& key, std::int64_t now_ms) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return {};
  if (now_ms - found->second.since_ms < kRefusalsKeptMs) return found->second.members;
  entries_.erase(found);
  return {};
}

void RefusalMemory::remember(const std::string& key, const RefusedMembers& members, std::int64_t now_ms) {
  if (entries_.size() >= kMaxModelsWithRefusals && !entries_.contains(key))
    entries_.erase(
        std::ranges::min_element(entries_, {}, [](const auto& each) { return each.second.since_ms; }));
  entries_.try_emplace(key, Entry{{}, now_ms});
  RefusedMembers& known = entries_.at(key).members;
  for (const RefusedMember& member : members) {
    if (std::ranges::count(known, member) > 0) continue;
    if (known.size() == kMaxRefusedOfModel) known.erase(known.begin());
    known.push_back(member);
  }
}

std::string Call::refusal_key(std::size_t index) const {
  const PlannedTarget& to = plan_.targets[index];
  const bool answers = plan_.endpoint != Endpoint::kCountTokens && plan_.endpoint != Endpoint::kEmbeddings;
  return to.provider->name + "\n" + to.model + "\n" +
         (answers ? std::to_string(static_cast<int>(to.dialect)) : std::string(path_of(plan_.endpoint)));
}

// Gives the client's headers that go on to the target.
http::HeaderList Call::leave_out_refused(std::size_t index, Rendered& rendered) {
  // What is remembered is asked once, so that the call knows what it was sent without.
  const auto [own, is_first] = refused_.try_emplace(index);
  if (is_first) own->second = core_.refusals.recall(refusal_key(index), now_ms());
  http::HeaderList headers;
  if (plan_.targets[index].dialect == plan_.client) headers = request_.headers;
  if (!own->second.empty()) leave_out(own->second, rendered.body, headers, rendered.dropped);
  return headers;
}

// Whether the call is worth repeating with less in it.
bool Call::learn_refusal(const ProviderError& error) {
  const bool is_refusal =
      error.kind == ErrorKind::kInvalidRequest || error.status == 400 || error.status == 422;
  if (!is_refusal || refusals_ >= kMaxRefusalsOfCall) return false;
  Result<Rendered> sent = body_for(plan_, target(), request_.body);
  if (!sent.ok()) return false;
  const http::HeaderList headers = leave_out_refused(attempt_.target, *sent);
  RefusedMembers& own = refused_[attempt_.target];
  const RefusedMembers found = find_refused(status_ / 100 == 2 ? error.message : buffer_, sent->body, headers,
                                            own, target().dialect == Dialect::kOpenAiChat);
  if (found.empty() || found.size() > kMaxRefusedOfModel) return false;
  for (const RefusedMember& member : found) {
    EZ_LOG(kInfo, "models", "the provider refuses a part of the request, which is sent again without it",
           {"provider", target().provider->name}, {"model", target().model}, {"left_out", member.text()});
  }
  own.insert(own.end(), found.begin(), found.end());
  ++refusals_;
  core_.metrics.retried(target().provider->name, error_kind_name(error.kind));
  return true;
}

void Call::recall_refused_images() {
  if (!has_images(plan_.request)) return;
  for (std::size_t i = 0; i < plan_.targets.size(); ++i) {
    if (!core_.refusals.recall(refusal_key(i) + kOfImages, now_ms()).empty())
      plan_.targets[i].traits.images = false;
  }
}

// Whatever the status: providers say it with 400, 404 and 500.
bool Call::learn_refused_images(const ProviderError& error) {
  if (!target().traits.images || plan_.endpoint == Endpoint::kCountTokens || !has_images(plan_.request))
    return false;
  const std::string_view words = words_against_images(status_ / 100 == 2 ? error.message : buffer_);
  if (words.empty()) return false;
  EZ_LOG(kInfo, "models",
         "the model takes no images, so the request is sent again with a text in their place",
         {"provider", target().provider->name}, {"model", target().model});
  plan_.targets[attempt_.target].traits.images = false;
  // Errors quote requests, and one client's words must not take the images from all others.
  if (!contains_ignoring_case(request_.body, words)) refused_images_ = attempt_.target;
  ++refusals_;
  core_.metrics.retried(target().provider->name, error_kind_name(error.kind));
  return true;
}

// Only once the provider has answered without them: a request that is wrong anyway teaches nothing.
void Call::remember_refusals() {
  if (refused_images_ == attempt_.target)
    core_.refusals.remember(refusal_key(attempt_.target) + kOfImages, {{"", "", "images", false}}, now_ms());
  const auto own = refused_.find(attempt_.target);
  if (refusals_ > 0 && own != refused_.end() && !own->second.empty())
    core_.refusals.remember(refusal_key(attempt_.target), own->second, now_ms());
}

}  // namespace ez::models
