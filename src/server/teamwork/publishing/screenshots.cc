#include "teamwork/publishing/screenshots.h"

#include <algorithm>

#include "base/picture.h"
#include "http/url.h"
#include "storage/blob_store.h"
#include "teamwork/markdown.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kMaxPicturedScenarios = 10;
constexpr std::size_t kScenarioSectionBytes = 14'000;
constexpr std::size_t kObservationBytes = 400;
constexpr std::size_t kShownHashDigits = 16;

std::string screenshot_id(const std::string& sha256) { return sha256.substr(0, kShownHashDigits); }

// It goes into Markdown as it is.
bool is_plain_address(std::string_view address) {
  return !address.empty() && address.size() <= 400 && std::ranges::all_of(address, [](char c) {
    return c > ' ' && c <= '~' && std::string_view("()<>|`\"\\").find(c) == std::string_view::npos;
  });
}

std::string address_in(std::string_view body, const std::string& sha256) {
  const std::string mark = ", SHA-256 " + screenshot_id(sha256) + "](";
  // Texts of agents stand in lines of other kinds.
  for (std::size_t at = body.find("\n| [!["); at != body.npos; at = body.find("\n| [![", at + 1)) {
    const std::string_view row = body.substr(at, body.find('\n', at + 1) - at);
    const std::size_t found = row.find(mark);
    if (found == row.npos) continue;
    const std::string_view rest = row.substr(found + mark.size());
    return std::string(rest.substr(0, rest.find(')')));
  }
  return "";
}

std::string verdict_words(const core::ScenarioResult& result) {
  if (result.verdict == "holds") return result.held_before ? "holds, as it did before the work" : "holds";
  return result.verdict == "fails" ? "**fails**" : "**could not be tried**";
}

}  // namespace

Screenshots::Screenshots(const Ports& ports, const core::Run& run, const Value& rules, const Layer& layer)
    : ports_(ports),
      run_(run),
      wanted_(rules.bool_or("screenshots", true)),
      results_(shows_requirements(run, layer) ? core::scenario_results(run)
                                              : core::scenario_results(run, layer.tasks)) {}

Status Screenshots::store(forge::Project& project, const forge::PullRequest& request) {
  std::vector<forge::PictureFile> files;
  std::vector<std::string> hashes;
  for (std::size_t i = 0; wanted_ && i < results_.size() && i < kMaxPicturedScenarios; ++i) {
    for (const std::string& sha256 : {results_[i].before, results_[i].after}) {
      if (sha256.empty() || std::ranges::count(hashes, sha256) > 0) continue;
      if (const std::string known = address_in(request.body, sha256); is_plain_address(known)) {
        addresses_[sha256] = known;
        continue;
      }
      Result<std::string> bytes = ports_.blobs.get(sha256, kMaxPictureBytes);
      const std::optional<PictureInfo> info = bytes.ok() ? picture_info(*bytes) : std::nullopt;
      if (!info) continue;
      const std::string extension(info->extension);
      files.push_back(
          {"ez-" + screenshot_id(sha256) + "." + extension, "image/" + extension, std::move(*bytes)});
      hashes.push_back(sha256);
    }
  }
  if (files.empty()) return {};
  const Result<std::vector<std::string>> stored = project.store_pictures(request.number, files);
  if (!stored.ok() && stored.error().retry()) return stored.error();
  if (!stored.ok()) refusal_ = stored.error().message();
  for (std::size_t i = 0; stored.ok() && i < hashes.size(); ++i) {
    if (is_plain_address((*stored)[i])) addresses_[hashes[i]] = (*stored)[i];
  }
  return {};
}

std::string Screenshots::scenario_text(const core::ScenarioResult& result) const {
  const std::string task = run_.key_of(run_.tasks[result.task]);
  std::string head, rule, row;
  bool is_missing = false;
  for (const auto& [title, sha256] :
       {std::pair("before", &result.before), std::pair("after", &result.after)}) {
    const auto address = addresses_.find(*sha256);
    is_missing = is_missing || (!sha256->empty() && address == addresses_.end());
    if (address == addresses_.end()) continue;
    head += std::string("| ") + title + " ";
    rule += "|---";
    row += std::string("| [![") + title + ", SHA-256 " + screenshot_id(*sha256) + "](" + address->second +
           ")](" + address->second + ") ";
  }
  std::string out = code_span(result.scenario) + " " + verdict_words(result) + " (" + code_span(task) + ").";
  if (is_missing) {
    out += " [Its screenshots are in the console](" + ports_.link_to(run_) + "/tasks/" +
           http::percent_encode(task) + "?tab=changes).";
  }
  out += "\n\n";
  if (!row.empty()) out += head + "|\n" + rule + "|\n" + row + "|\n\n";
  std::string seen;
  for (const std::string& observation : result.observations) seen += observation + "\n";
  return out + code_block(text_start(seen, kObservationBytes));
}

std::string Screenshots::section() const {
  if (results_.empty()) return "";
  std::string out = "### Acceptance\n\n";
  if (!refusal_.empty())
    out += "The forge did not take the screenshots:\n\n" + code_block(text_start(refusal_, 300));
  for (const core::ScenarioResult& result : results_) {
    const std::string more = scenario_text(result);
    if (out.size() + more.size() > kScenarioSectionBytes) return out + "The run has more scenarios.\n\n";
    out += more;
  }
  return out;
}

}  // namespace ez::teamwork
