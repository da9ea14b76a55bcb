// A model as the proposer: it reads the repository with tools, and answers by calling propose_workflow.
#include <algorithm>

#include "planning/proposer.h"

namespace ez::planning {
namespace {

constexpr std::string_view kTool = "propose_workflow";
// Of one plan. What was read stays in every later request, and has to fit the smallest context.
constexpr int kMaxReadingTurns = 24;
constexpr std::size_t kMaxReadingBytes = 160 * 1024;
constexpr std::string_view kReadEnough = "Nothing more can be read. Call propose_workflow now.";

Value text_block(std::string_view text) {
  return Value(Value::Map{{"type", Value("text")}, {"text", Value(text)}});
}

Value turn(std::string_view role, Value::List content) {
  return Value(Value::Map{{"role", Value(role)}, {"content", Value(std::move(content))}});
}

std::string words_of(const Value& answer) {
  std::string text;
  if (const Value* content = answer.find("content"); content != nullptr && content->is_list()) {
    for (const Value& block : content->as_list()) text += block.string_or("text", "");
  }
  return text.substr(0, 500);
}

Status check_end(const Value& answer) {
  const std::string_view why = answer.string_or("stop_reason", "");
  if (why == "refusal")
    return Error(Code::ModelDeclined, "the model would not plan this: " + words_of(answer));
  const Value* content = answer.find("content");
  if (content == nullptr || !content->is_list() || content->as_list().empty())
    return Error(Code::ModelReplyInvalid, "the model's answer is empty");
  return {};
}

Value tool_result(const Value& call, std::string_view text, bool is_error) {
  return Value::Map{{"type", "tool_result"},
                    {"tool_use_id", call.string_or("id", "")},
                    {"is_error", is_error},
                    {"content", text}};
}

class ModelProposer final : public Proposer {
 public:
  ModelProposer(PlannerModel& model, const PlanRequest& request, const Progress& progress)
      : model_(model), request_(request), progress_(progress) {}

  Result<Proposal> propose(const std::string& mistakes) override {
    if (turns_.empty()) {
      turns_.push_back(turn("user", {text_block(planner_question(request_))}));
    } else {
      answer_calls("The file was not taken:\n" + mistakes +
                   "Correct it, and call propose_workflow with the whole file.");
    }
    while (true) {
      const bool reads = may_read();
      EZ_ASSIGN(const Value answer, model_.ask(next_request(reads)));
      EZ_TRY(check_end(answer));
      turns_.push_back(turn("assistant", answer.find("content")->as_list()));
      const Value::List calls = last_calls();
      const auto proposal = std::ranges::find_if(calls, is_proposal);
      const Value* input = proposal == calls.end() ? nullptr : proposal->find("input");
      if (input != nullptr && input->is_map()) return Proposal{*input, ""};
      if (answer.string_or("stop_reason", "") == "max_tokens")
        return Proposal{{}, "the answer was cut off: make the file shorter"};
      if (!reads || calls.empty() || proposal != calls.end())
        return Proposal{{}, "call the tool propose_workflow with the whole file"};
      if (reading_turns_ == 0) progress_("it reads the repository");
      answer_calls("");
    }
  }

 private:
  static bool is_proposal(const Value& call) { return call.string_or("name", "") == kTool; }

  [[nodiscard]] bool may_read() const {
    return !request_.repository.tools.empty() && reading_turns_ < kMaxReadingTurns &&
           read_bytes_ < kMaxReadingBytes &&
           (request_.limit_microusd == 0 || model_.spent_microusd() < request_.limit_microusd / 2);
  }

  [[nodiscard]] Value::List last_calls() const {
    Value::List calls = turns_.back().find("content")->as_list();
    std::erase_if(calls, [](const Value& block) { return block.string_or("type", "") != "tool_use"; });
    return calls;
  }

  // Providers want a result for every call. `refusal`: of a proposal; empty: the turn has only read.
  void answer_calls(const std::string& refusal) {
    Value::List blocks;
    bool refused = refusal.empty();
    for (const Value& call : last_calls()) {
      refused = refused || is_proposal(call);
      blocks.push_back(is_proposal(call) ? tool_result(call, refusal, true) : result_of_reading(call));
    }
    if (!refused) blocks.push_back(text_block(refusal));
    if (refusal.empty()) ++reading_turns_;
    // Some models cannot be forced to call a tool.
    if (refusal.empty() && !may_read()) blocks.push_back(text_block(kReadEnough));
    turns_.push_back(turn("user", std::move(blocks)));
  }

  Value result_of_reading(const Value& call) {
    if (!may_read()) return tool_result(call, kReadEnough, true);
    const Value* input = call.find("input");
    const Result<std::string> read = request_.repository.read(std::string(call.string_or("name", "")),
                                                              input == nullptr ? Value() : *input);
    const std::string text(read.ok() ? std::string_view(*read) : read.error().message());
    read_bytes_ += text.size();
    return tool_result(call, text, !read.ok());
  }

  [[nodiscard]] Value next_request(bool reads) const {
    Value::List tools;
    tools.emplace_back(
        Value::Map{{"name", kTool},
                   {"description", "Hands the workflow file to the checker and to the person."},
                   {"input_schema", answer_schema().source()}});
    tools.insert(tools.end(), request_.repository.tools.begin(), request_.repository.tools.end());
    Value::List turns = turns_;
    if (!request_.repository.tools.empty()) {
      Value::List blocks = turns.back().find("content")->as_list();
      blocks.back().set("cache_control", Value::Map{{"type", "ephemeral"}});
      turns.back() = turn("user", std::move(blocks));
    }
    return Value::Map{
        {"model", request_.model},
        {"max_tokens", kPlanOutputTokens},
        {"system", planner_instructions() + "\nAnswer by calling the tool propose_workflow.\n"},
        {"tools", std::move(tools)},
        {"tool_choice", reads ? Value::Map{{"type", "any"}} : Value::Map{{"type", "tool"}, {"name", kTool}}},
        {"messages", std::move(turns)}};
  }

  PlannerModel& model_;
  const PlanRequest& request_;
  const Progress& progress_;
  Value::List turns_;
  int reading_turns_ = 0;
  std::size_t read_bytes_ = 0;
};

}  // namespace

Result<Plan> make_plan(PlannerModel& model, const PlanRequest& request, const Progress& progress) {
  ModelProposer proposer(model, request, progress);
  return make_plan(proposer, request, progress);
}

}  // namespace ez::planning
