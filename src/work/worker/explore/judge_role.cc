// The judge writes its examples into a workspace of which nothing else is kept.
#include <unistd.h>

#include <algorithm>

#include "base/json.h"
#include "base/name_list.h"
#include "base/shortened.h"
#include "base/split.h"
#include "base/utf8.h"
#include "base/value_members.h"
#include "checks/reading/check_text.h"
#include "orchestration/goal/judging.h"
#include "prompts/prompts.h"
#include "sandbox/files.h"
#include "worker/explore/explore_step.h"
#include "worker/explore/judge_findings.h"
#include "worker/explore/judge_step.h"
#include "worker/goal/design_files.h"
#include "worker/goal/own_files.h"
#include "worker/goal/roles.h"

namespace ez::agents {
namespace {

constexpr std::string_view kKeptExamplesFile = "examples.json";  // their texts by path, for a later attempt
constexpr std::size_t kMaxShownTestEdits = 32 * 1024;

Value list_of_pairs_schema(const char* first, const char* second) {
  const Value text = Value::Map{{"type", "string"}, {"minLength", 1}};
  return Value::Map{{"type", "array"},
                    {"items", Value::Map{{"type", "object"},
                                         {"required", Value::List{first, second}},
                                         {"properties", Value::Map{{first, text}, {second, text}}}}}};
}

class JudgeRole final : public AgentRole {
 public:
  JudgeRole(const Job& job, std::vector<JudgedFile> files, std::string not_seen,
            std::unique_ptr<Runner> agent)
      : AgentRole(std::move(agent)), job_(job), files_(std::move(files)), not_seen_(std::move(not_seen)) {}

 private:
  Status begin(Workplace& place) override {
    place_ = &place;
    EZ_ASSIGN(const auto kept, handed_in(place, kKeptExamplesFile));
    const Value drafts = parsed_or_null(kept.value_or(""));
    const std::string& tree = place.workspace().tree();
    for (JudgedFile& file : files_) {
      for (const std::string& path : texts_at(file.asked, "hidden")) {
        if (!protocol::is_safe_path(path) || passes_link(tree, path)) continue;
        ::unlink((tree + "/").append(path).c_str());
        EZ_TRY(place.workspace().git()->text(
            place.workspace().git_call({"update-index", "--force-remove", "--", path})));
      }
      if (const std::string_view text = drafts.string_or(file.path, file.text); !text.empty())
        EZ_TRY(write_tracked(place.workspace(), file.path, text));
      if (!file.text.empty()) tell_of_failures(file);
    }
    return tell_of_edits(place);
  }

  void tell_of_failures(JudgedFile& file) {
    std::string failures;
    for (const std::string& id : file.requirements()) {
      if (file.passes(id)) continue;
      if (file.results.contains(id)) file.failed_before.push_back(id);
      failures += file.results.contains(id) ? file.results.at(id) : "no example of " + id + " ran\n";
    }
    if (!failures.empty())
      news_ +=
          "\n" + prompts::text("goal/judge-failing") + "\n" + checks::quoted_section(file.path, failures);
    if (const std::string reply(file.asked.string_or("reply", "")); !reply.empty())
      news_ += checks::quoted_section("Its author says", reply);
  }

  Status tell_of_edits(Workplace& place) {
    std::string diffs;
    std::vector<std::string> changed;
    for (const JudgedFile& file : files_) {
      for (const EditedTestFile& edit : file.edits) {
        diffs += edit.diff + "\n";
        if (!edit.changed.empty()) changed.push_back(edit.path);
      }
    }
    if (diffs.empty()) return {};
    news_ += "\n" + prompts::text("goal/judge-edits") +
             "\nFiles with such assertions: " + (changed.empty() ? "none" : join_texts(changed, ", ")) + "\n";
    if (diffs.size() > kMaxShownTestEdits)
      news_ += "Read /ez/edited-tests.diff for the part that is left out here.\n";
    news_ += checks::quoted_section("Edits of earlier tests", shortened(diffs, kMaxShownTestEdits));
    return show_file(place, "edited-tests.diff", diffs);
  }

  [[nodiscard]] std::string briefing() const override { return news_; }
  [[nodiscard]] std::string how_to_fix(const Workplace&) const override { return details_; }
  [[nodiscard]] std::vector<std::string_view> result_files() const override { return {kKeptExamplesFile}; }

  [[nodiscard]] bool has_to_look() const {
    const auto is_new = [](const JudgedFile& file) { return file.asked.string_or("text", "").empty(); };
    return job_.item.goal->judge && job_.item.goal->judge->looks && std::ranges::all_of(files_, is_new);
  }

  // Returns the files that cannot be taken.
  Result<std::vector<std::string>> read_files() {
    std::vector<std::string> problems;
    Value drafts{Value::Map{}};
    for (JudgedFile& file : files_) {
      EZ_ASSIGN(const FileText text, text_in_tree(place_->workspace(), file.path));
      file.text = text.value_or("");
      if (file.text.size() > orchestration::goals::kMaxExampleFileBytes || !is_utf8(file.text)) {
        problems.push_back(file.path + " has to be UTF-8 text of at most 96 KiB");
        file.text.clear();
      }
      drafts.set(file.path, file.text);
    }
    EZ_TRY(keep_in_session(*place_, kKeptExamplesFile, to_json(drafts)));
    return problems;
  }

  Status take(Workplace& place, RunnerResponse& response) override {
    format_work(place);
    EZ_ASSIGN(std::vector<std::string> problems, read_files());
    EZ_TRY(run_examples(job_, files_));
    Value output = response.output.value_or(Value());
    WeighedFindings found = weigh_findings(*job_.item.goal, files_, output);
    std::ranges::move(found.problems, std::back_inserter(problems));
    details_ = std::move(found.details);
    output.set("files", std::move(found.files));
    output.set("unplaced", std::move(found.unplaced));
    if (!not_seen_.empty()) output.set("not_seen", not_seen_);
    if (not_seen_.empty() && has_to_look() && list_at(output, "journeys").empty()) {
      problems.emplace_back(
          "you have run no journey through the pages; without the tool, write {\"journeys\": [{\"name\": …, "
          "\"script\": …}]} into /ez/out/journeys.json");
      output.set("not_seen", "its judge opened no page");
    }
    last_output_ = std::move(output);
    response.output.reset();  // a program writes its next one into a file
    if (!problems.empty()) return Error(Code::CheckRefused, join_texts(problems, "; "));
    response.output = last_output_;
    return {};
  }

  // What has run counts, and the goal names the rest.
  Status give_up(Workplace&, RunnerResponse& response, const Error&) override {
    response.output = last_output_;
    return {};
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    if (place_ != nullptr) std::ignore = read_files();
    response.is_continued = true;
    AgentRole::finish(request, response);
  }

  const Job job_;
  std::vector<JudgedFile> files_;
  const std::string not_seen_;
  Workplace* place_ = nullptr;
  std::string news_, details_;
  Value last_output_;
};

}  // namespace

std::unique_ptr<Runner> judge_role(const Job& job, std::vector<JudgedFile> files, std::string not_seen,
                                   std::unique_ptr<Runner> agent) {
  return std::make_unique<JudgeRole>(job, std::move(files), std::move(not_seen), std::move(agent));
}

Value judge_output_schema() {
  Value properties = member_at(explorer_output_schema(), "properties");
  properties.set("faults", list_of_pairs_schema("requirement", "why"));
  properties.set("impossible", list_of_pairs_schema("requirement", "why"));
  properties.set("kept", list_of_pairs_schema("requirement", "why"));
  properties.set("asked", list_of_pairs_schema("file", "quote"));
  properties.set("weakened", list_of_pairs_schema("file", "why"));
  return Value::Map{{"type", "object"}, {"properties", std::move(properties)}};
}

}  // namespace ez::agents
