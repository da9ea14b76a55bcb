// The test writer has a working tree like any task, so that its files outlive a stop. They are handed in as
// its output, and nothing is merged.
#include "base/json.h"
#include "base/shortened.h"
#include "checks/trials/given_tests.h"
#include "orchestration/goal/test_brief.h"
#include "worker/goal/design_files.h"
#include "worker/goal/roles.h"
#include "worker/goal/test_handover.h"
#include "worker/steps/unapproved_remarks.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxTestProblemsText = 8 * 1024;

class TestWriterRole final : public AgentRole {
 public:
  using AgentRole::AgentRole;

 private:
  Status begin(Workplace& place) override {
    EZ_ASSIGN(base_, checks::lay_given_tests(place, place.workspace().start()));
    const std::string& command = place.item().goal->test_file;
    if (command.empty()) return {};
    return keep_in_session(place, orchestration::goals::kTestCommandsFile,
                           to_json(Value(Value::Map{{"command", command}})));
  }

  [[nodiscard]] std::vector<std::string_view> result_files() const override {
    return {orchestration::goals::kTestCommandsFile};
  }

  [[nodiscard]] std::string how_to_fix(const Workplace&) const override {
    return shortened(last_.details, kMaxTestProblemsText) +
           "\nFix that, and leave the other files as they are. Leave a correct test that passes too: the "
           "planner "
           "then decides.";
  }

  Status take(Workplace& place, RunnerResponse& response) override {
    last_.details.clear();
    format_work(place);
    EZ_ASSIGN(TestHandover now, take_written_tests(place, base_, last_));
    const bool is_stuck = now.output == last_.output;
    last_ = std::move(now);
    if (last_.problems.empty() || is_stuck) {
      response.output = last_.output;
      return {};
    }
    std::string text = "not all tests can be taken:";
    for (const std::string& problem : last_.problems) text += "\n- " + problem;
    return Error(Code::CheckRefused, shortened(text, kMaxTestProblemsText));
  }

  Status give_up(Workplace&, RunnerResponse& response, const Error& why) override {
    if (last_.output.is_null()) return why;
    response.output = last_.output;
    return {};
  }

  void finish(const RunnerRequest& request, RunnerResponse& response) override {
    AgentRole::finish(request, response);
    if (auto remark = remark_on_fixtures(last_.changed_fixtures))
      response.remarks.push_back(std::move(*remark));
  }

  std::string base_;
  TestHandover last_;
};

}  // namespace

std::unique_ptr<Runner> test_writer_role(std::unique_ptr<Runner> agent) {
  return std::make_unique<TestWriterRole>(std::move(agent));
}

}  // namespace ez::agents
