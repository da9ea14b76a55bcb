#include "jobs/job.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "base/json.h"
#include "base/value_members.h"
#include "config/source_tree.h"
#include "jobs/attachment.h"
#include "jobs/defaults.h"
#include "jobs/watched_review.h"
#include "jobs/workflow_text.h"
#include "orchestration/file/check_rules.h"
#include "orchestration/file/parse.h"
#include "orchestration/goal/course.h"
#include "orchestration/goal/expansion.h"
#include "orchestration/publishing.h"
#include "prompts/attached.h"

namespace ez::jobs {
namespace {

Repository tested_repository() {
  Repository repository;
  auto& project = repository.project.emplace();
  project.test = {"make test"};
  project.verify = "make test";
  project.setup = {"npm ci", "pip install ."};
  project.registry = "npm, pypi";
  return repository;
}

std::vector<Request> requests_of_each_kind(const std::string& text) {
  std::vector<Request> requests(4);
  requests[0].work = Changes{{text, "", {}, ""}, {text, "null", {"change"}, text}};
  requests[0].pull_request = true;
  requests[1].work = Issue{"bugs", {"ada"}};
  requests[2].work = MergeCheck{};
  requests[3].work.emplace<Goal>().description = text;
  for (Request& request : requests) request.agent = "gpt/vendor/model-1";
  return requests;
}

TEST(Job, EachKindOfWorkGetsTheTestsAndWhatTheyNeed) {
  for (const Request& request : requests_of_each_kind("Fix ${{ this }}: \"now\"\n- #1")) {
    const Value workflow = make_job(request, tested_repository())->workflow;
    const std::string text = workflow_text(workflow);
    const auto parsed = orchestration::parse_workflow(text);
    EXPECT_TRUE(parsed.ok()) << text << parsed.diagnostics[0].to_string();
    EXPECT_THAT(text, testing::HasSubstr(": \"make test\"\n"));
    const Value environment =
        Value::Map{{"from", "repository"}, {"found_check", "make test"}, {"agent_time", "2h"}};
    EXPECT_EQ(member_at(workflow, "environment"), environment);
  }
}

TEST(Job, AWatchThatAnEarlierReleaseRegisteredIsKnownByItsTasks) {
  const Request issue = requests_of_each_kind("")[1];
  const std::pair<Value, JobRecord> watches[] = {
      {make_job(issue, tested_repository())->workflow, {JobKind::kChange, true}},
      {watched_review_job(issue, tested_repository(), "pulls")->workflow, {JobKind::kReview}}};
  for (const auto& [workflow, record] : watches) {
    Value::Map released = workflow.as_map();
    std::erase_if(released, [](const auto& member) { return member.first == "job"; });
    const auto parsed = orchestration::parse_workflow(workflow_text(Value(released)));
    ASSERT_TRUE(parsed.ok());
    EXPECT_EQ(parsed.workflow->job, record);
    const std::string stored = orchestration::to_canonical(*parsed.workflow);
    EXPECT_THAT(stored, testing::Not(testing::HasSubstr("\"job\":")));
    EXPECT_EQ((*orchestration::from_canonical(stored))->job, record);
  }
}

TEST(Job, AnIssueGetsRegistriesOnlyWhenTheyAreNamed) {
  const auto reaches = [](const Request& request) {
    return texts_at(member_at(make_job(request, tested_repository())->workflow, "defaults"), "agent_network");
  };
  std::vector<Request> requests = requests_of_each_kind("Fix it.");
  EXPECT_THAT(reaches(requests[0]), testing::ElementsAre("registries"));
  EXPECT_THAT(reaches(requests[3]), testing::ElementsAre("registries"));
  EXPECT_THAT(reaches(requests[1]), testing::IsEmpty());
  requests[1].network = {"registries"};
  EXPECT_THAT(reaches(requests[1]), testing::ElementsAre("registries"));
  requests[0].network = {"none"};
  EXPECT_THAT(reaches(requests[0]), testing::IsEmpty());
  requests[0].network = {"https://example.org"};
  EXPECT_EQ(make_job(requests[0], tested_repository()).error().code(), Code::InvalidArgument);
}

// For a program, a person, one who has detached, and nobody.
template <typename T>
std::vector<T> default_by_asker(decltype(Request::work) work, T Defaults::* member) {
  Request request;
  request.work = std::move(work);
  std::vector<T> all;
  for (const Asker asker : {Asker::kProgram, Asker::kPerson, Asker::kDetached, Asker::kUnattended}) {
    request.asker = asker;
    all.push_back(defaults_of(request).*member);
  }
  return all;
}

TEST(JobDefaults, EveryJobWithAnAgentHasABudget) {
  const auto budget = &Defaults::budget_microusd;
  EXPECT_THAT(default_by_asker(Changes(), budget), testing::Each(20'000'000));
  EXPECT_THAT(default_by_asker(Each(), budget), testing::Each(20'000'000));
  EXPECT_THAT(default_by_asker(Goal(), budget), testing::Each(20'000'000));
  EXPECT_THAT(default_by_asker(Issue(), budget), testing::Each(10'000'000));
  EXPECT_THAT(default_by_asker(Review(), budget), testing::Each(3'000'000));
  EXPECT_THAT(default_by_asker(jobs::Setup(), budget), testing::Each(3'000'000));
}

TEST(JobDefaults, UntrustedTextGetsNoNetworkAndOnlyPeopleAreAsked) {
  Goal planned;
  planned.inputs = {"topic"};
  for (const auto member : {&Defaults::registries, &Defaults::asks_for_hosts}) {
    EXPECT_THAT(default_by_asker(Issue(), member), testing::Each(false));
    EXPECT_THAT(default_by_asker(Review(), member), testing::Each(false));
    EXPECT_THAT(default_by_asker(planned, member), testing::Each(false));
  }
  EXPECT_THAT(default_by_asker(Changes(), &Defaults::registries), testing::Each(true));
  EXPECT_THAT(default_by_asker(Changes(), &Defaults::asks_for_hosts),
              testing::ElementsAre(false, true, true, false));
  EXPECT_THAT(default_by_asker(Each(), &Defaults::asks_after_first),
              testing::ElementsAre(false, true, false, false));
}

TEST(Job, ReviewersSteerAnAgentThatHasOnlyTheNamedHosts) {
  Request request;
  request.work = Changes{{"Fix it.", "", {}, ""}};
  request.agent = "claude";
  request.network = {"example.org"};
  request.asker = Asker::kPerson;
  const auto parsed =
      orchestration::parse_workflow(workflow_text(make_job(request, tested_repository())->workflow));
  ASSERT_TRUE(parsed.ok());
  orchestration::Workflow workflow = *parsed.workflow;
  orchestration::add_publishing_tasks(workflow, {});
  const auto revise = std::ranges::find(workflow.tasks, "pr-revise-1", &orchestration::Task::id);
  ASSERT_TRUE(revise != workflow.tasks.end());
  EXPECT_THAT(texts_at(revise->conversation, "network"), testing::ElementsAre("example.org"));
  EXPECT_FALSE(revise->conversation.bool_or("ask_for_hosts", false));
}

// "ID:probes" or "ID:opinion" for each task that has a review.
std::vector<std::string> reviewed_tasks(const Request& request) {
  const auto parsed =
      orchestration::parse_workflow(workflow_text(make_job(request, tested_repository())->workflow));
  if (!parsed.ok()) return {parsed.diagnostics[0].to_string()};
  orchestration::Workflow workflow = *parsed.workflow;
  if (!workflow.goal.is_null())
    workflow = *orchestration::goals::expand(workflow, *orchestration::goals::start_goal(workflow, {}, {}));
  std::vector<std::string> out;
  for (const orchestration::Task& task : workflow.tasks) {
    const auto review = orchestration::check_rules_of(task.checks).review;
    if (!review) continue;
    EXPECT_EQ(task.checks.find("review") == nullptr, review->probes);  // the key that older workers read
    EXPECT_EQ(review->agents.empty() ? "" : review->agents[0], request.reviewer);
    out.push_back(task.id + (review->probes ? ":probes" : ":opinion"));
  }
  return out;
}

TEST(Job, WhatAgentsBuildIsReviewedUnlessThatIsTurnedOff) {
  std::vector<Request> requests = requests_of_each_kind("Fix it.");
  std::get<Goal>(requests[3].work).plan = parsed_or_null(R"([
    {"edit":"add_task","id":"built","prompt":"x","verify":"x"},
    {"edit":"add_task","id":"read","prompt":"x","verify":"x","review":true},
    {"edit":"add_task","id":"script","run":"x","verify":"x"}])")
                                              .as_list();
  for (const char* reviewer : {"claude", ""}) {
    for (Request& request : requests) request.reviewer = reviewer;
    EXPECT_THAT(reviewed_tasks(requests[0]), testing::ElementsAre("change:probes", "null:probes"));
    EXPECT_THAT(reviewed_tasks(requests[1]), testing::IsSupersetOf({"change:probes", "pr-revise-1:probes"}));
    EXPECT_THAT(reviewed_tasks(requests[2]), testing::IsEmpty());
    EXPECT_THAT(reviewed_tasks(requests[3]), testing::ElementsAre("built:probes", "read:opinion"));
  }
  for (Request& request : requests) {
    request.review = false;
    EXPECT_THAT(reviewed_tasks(request), testing::IsSubsetOf({"read:opinion"}));
    request.reviewer = "claude";
    EXPECT_EQ(make_job(request, tested_repository()).error().code(), Code::InvalidArgument);
  }
}

TEST(Job, ARequestIsToldFromItsAttachments) {
  const std::string later = "\n\nFrom the user, we need a name:\n\n```\nname\n```";
  for (const std::string& bytes :
       {std::string(), std::string("A=1\n```\n\nB=2"), std::string(30, '`') + "\n\nB=2", std::string(9, '\0'),
        std::string(5'000, 'x')}) {
    const Attachment file = make_attachment(".env", ".env", bytes);
    const std::string prompt = "See @.env\n\n" + attachment_prompt(file, 1'000);
    EXPECT_EQ(prompts::without_attachments(prompt), "See @.env");
    EXPECT_EQ(prompts::without_attachments(prompt + "\n\n" + unread_input_prompt(file) + later),
              "See @.env" + later);
  }
}

TEST(Job, ANamedCheckReplacesTheTests) {
  for (Request& request : requests_of_each_kind("Fix it.")) {
    request.verify = "./check";
    EXPECT_THAT(workflow_text(make_job(request, tested_repository())->workflow),
                testing::AllOf(testing::HasSubstr("./check"), testing::Not(testing::HasSubstr("make test"))));
  }
}

TEST(Job, ChangesToFilesThatCannotBeReadNeedANamedCheck) {
  Request request = requests_of_each_kind("Fix it.")[0];
  EXPECT_EQ(make_job(request, {}).error().code(), Code::RequestInvalid);
  request.verify = "true";
  EXPECT_TRUE(make_job(request, {}).ok());
}

TEST(WorkflowText, AnyTextReadsBack) {
  const std::vector<std::string> pieces{"\n",   "\n",  "\n",   " ",      "\t",     "\r",    "a",
                                        "#",    ": ",  "-",    "|",      "\"",     "\\",    "---",
                                        "0",    "1e3", "x1",   "true",   "~",      "é",     "\x7f",
                                        "\x01", "...", "null", "\u2028", "\uFEFF", "\u0085"};
  std::mt19937 random(1);
  for (int i = 0; i < 5'000; ++i) {
    std::string text;
    for (auto count = random() % 7; count > 0; --count) text += pieces[random() % pieces.size()];
    const Value value =
        Value::Map{{"a", Value::List{text, Value::Map{{"b", text}, {"c", Value::List{}}}, 1.5}}, {"z", text}};
    config::SourceError error;
    const auto tree = config::SourceTree::parse(workflow_text(value), error);
    ASSERT_TRUE(tree && tree->to_value(tree->root()) == value) << workflow_text(value) << error.message;
  }
}

}  // namespace
}  // namespace ez::jobs
