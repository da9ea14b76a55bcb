// Where untrusted text (base/untrusted.h) has flowed in a run: the output of a task that was given such text
// is untrusted too, and so is what expressions, `for_each` items and the inputs of sub-workflows make of it.
// This follows from the workflow's definition and the run; nothing is stored, and the values stay as they
// are (ADR 159).
//
// Cost: nothing for a script that reads no outputs; otherwise one walk over the tasks upstream.
// Threads: one at a time. The runs outlive it.
#pragma once

#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "base/result.h"
#include "core/state.h"

namespace ez::engine {

// The runs that started this one, nearest first.
using Ancestors = std::vector<Cow<core::Run>>;
[[nodiscard]] Ancestors ancestors_of(const core::State& state, const core::Run& run);

class UntrustedFlow {
 public:
  // As that task sees the run.
  UntrustedFlow(const core::Run& run, const core::Task& task, std::span<const Cow<core::Run>> ancestors = {});

  // The text for an agent, with a frame around each insert that comes from untrusted text. Errors of
  // core::render().
  [[nodiscard]] Result<std::string> render_prompt(const Template& text);
  // Whether an insert of a script or a variable is a copy of untrusted text that has lost its frame. A single
  // word, such as a label or a path, is none.
  [[nodiscard]] bool inserts_a_copy(const Template& text);
  // What of the task's data comes from untrusted text: {inputs: [names], item: true, tasks: [ids]}, each only
  // when there is any; null when nothing does.
  [[nodiscard]] Value derived_data();

 private:
  void trace();
  void trace_inputs();
  void trace_upstream();
  [[nodiscard]] bool is_derived(const Expression& expression);
  [[nodiscard]] bool is_derived(const Template& text);
  [[nodiscard]] bool output_is_derived(std::uint32_t index) const;

  const core::Run& run_;
  const core::Task& task_;
  const std::span<const Cow<core::Run>> ancestors_;
  bool traced_ = false;
  std::vector<Value> texts_;                   // the strings with frames that have reached the task
  std::vector<std::string> inputs_;            // derived in the parent
  bool everywhere_ = false;                    // every task is given the inputs
  std::unordered_set<std::uint32_t> reached_;  // otherwise: tasks below a signal that brought such text
  bool item_ = false;
};

// INPUT_INVALID when a script or a variable, `rendered` from `text`, holds untrusted text: quoting would not
// stop a script that hands its words to another shell.
[[nodiscard]] Status keep_from_shell(UntrustedFlow& flow, const Template& text, std::string_view rendered,
                                     std::string_view key);

}  // namespace ez::engine
