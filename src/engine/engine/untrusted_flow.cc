#include "engine/untrusted_flow.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "base/ascii.h"
#include "base/json.h"
#include "base/split.h"
#include "base/untrusted.h"
#include "core/conversation.h"
#include "core/variables.h"

namespace ez::engine {
namespace {

// What ez says of a task, not the task itself.
constexpr std::array<std::string_view, 7> kFactsOfATask{"state",  "attempt",       "instances",  "finished",
                                                        "commit", "changed_files", "output_blob"};
constexpr std::string_view kDerivedSource = "a task that was given untrusted text";
constexpr std::size_t kCopiedRunBytes = 32;  // so much of a longer line is a copy
constexpr std::size_t kCopiedLineBytes = 8;  // shorter lines occur by chance

template <typename Visit>
void each_text_of(const Value& value, const Visit& visit) {
  if (value.is_string()) visit(value);
  if (value.is_list()) {
    for (const Value& each : value.as_list()) each_text_of(each, visit);
  }
  if (!value.is_map()) return;
  for (const auto& member : value.as_map()) each_text_of(member.second, visit);
}

// Whether there were any.
bool collect_framed(const Value& value, std::vector<Value>& out) {
  const std::size_t before = out.size();
  each_text_of(value, [&](const Value& text) {
    if (holds_untrusted(text.as_string())) out.push_back(text);
  });
  return out.size() > before;
}

// In the messages to the agent of that task, or to those of its instances.
bool collect_framed_messages(const core::Run& run, const core::Task& task, std::vector<Value>& out) {
  bool any = task.get().conversation && collect_framed(core::said_view(task, 0), out);
  for (std::uint32_t i = 0; i < task.child_count; ++i) {
    const core::Task& instance = run.tasks[task.first_child + i];
    if (instance.get().conversation && collect_framed(core::said_view(instance, 0), out)) any = true;
  }
  return any;
}

// No shell finds a second word, an option or a command in it.
bool is_single_word(std::string_view text) {
  return !text.starts_with('-') && std::ranges::all_of(text, [](char c) {
    return (lower(c) >= 'a' && lower(c) <= 'z') || (c >= '0' && c <= '9') ||
           static_cast<unsigned char>(c) >= 0x80 ||
           std::string_view("_-./:@+=,").find(c) != std::string_view::npos;
  });
}

// What stands inside the frames of a text, in small letters.
std::string framed_parts(std::string_view text) {
  std::string out;
  const std::string empty = mark_untrusted("", "");
  const std::string_view close = std::string_view(empty).substr(empty.rfind('\n') + 1);
  bool inside = false;
  for (const std::string_view line : split_between<std::string_view>(text, '\n')) {
    if (line.starts_with(close)) inside = false;
    if (inside) out.append(lower(line)).push_back('\n');
    if (holds_untrusted(line)) inside = true;
  }
  return out;
}

// Recognises a part of a text, one of its lines, or a long piece of one, whatever the case.
class CopyFinder {
 public:
  explicit CopyFinder(const std::vector<Value>& framed) {
    for (const Value& text : framed) source_ += framed_parts(text.as_string());
    for (std::string_view line : split_between<std::string_view>(source_, '\n')) {
      line = strip(line);
      if (line.size() < kCopiedLineBytes || is_single_word(line)) continue;
      const std::size_t length = std::min(line.size(), kCopiedRunBytes);
      lengths_.insert(length);
      for (std::size_t at = 0; at + length <= line.size(); ++at) {
        if (!is_single_word(line.substr(at, length))) pieces_.insert(line.substr(at, length));
      }
    }
  }
  CopyFinder(const CopyFinder&) = delete;
  CopyFinder& operator=(const CopyFinder&) = delete;

  [[nodiscard]] bool finds(std::string_view given) const {
    const std::string text = lower(strip(given));
    if (is_single_word(text)) return false;
    if (source_.find(text) != std::string::npos) return true;
    for (const std::size_t length : lengths_) {
      for (std::size_t at = 0; at + length <= text.size(); ++at) {
        if (pieces_.contains(std::string_view(text).substr(at, length))) return true;
      }
    }
    return false;
  }

 private:
  std::string source_;
  std::set<std::size_t> lengths_;
  std::unordered_set<std::string_view> pieces_;  // of source_
};

// A number or a truth value carries no instruction, and a literal of the expression is the author's.
bool needs_frame(const Value& value, const Expression& expression) {
  if (value.is_string()) return expression.source().find(value.as_string()) == std::string::npos;
  return (value.is_list() && !value.as_list().empty()) || (value.is_map() && !value.as_map().empty());
}

}  // namespace

Ancestors ancestors_of(const core::State& state, const core::Run& run) {
  Ancestors out;
  for (const core::Run* child = &run; child->lineage; child = &*out.back()) {
    Cow<core::Run> parent = state.share_run(child->lineage->parent);
    if (!parent) break;
    out.push_back(std::move(parent));
  }
  return out;
}

UntrustedFlow::UntrustedFlow(const core::Run& run, const core::Task& task,
                             std::span<const Cow<core::Run>> ancestors)
    : run_(run), task_(task), ancestors_(ancestors) {}

void UntrustedFlow::trace() {
  if (std::exchange(traced_, true)) return;
  trace_inputs();
  trace_upstream();
  const std::optional<Template>& items = run_.definition_of(task_).for_each;
  item_ = items && is_derived(*items);
}

void UntrustedFlow::trace_inputs() {
  everywhere_ = collect_framed(run_.inputs, texts_);
  if (ancestors_.empty() || !run_.lineage) return;
  const core::Run& parent = *ancestors_.front();
  const std::uint32_t index = parent.find(run_.lineage->task);
  if (index == UINT32_MAX) return;
  const std::optional<orchestration::SubWorkflow>& started =
      parent.definition_of(parent.tasks[index]).workflow;
  if (!started) return;
  UntrustedFlow above(parent, parent.tasks[index], ancestors_.subspan(1));
  for (const auto& [name, text] : started->inputs) {
    if (above.is_derived(text)) inputs_.push_back(name);
  }
  if (inputs_.empty()) return;
  everywhere_ = true;
  texts_.insert(texts_.end(), above.texts_.begin(), above.texts_.end());
}

// Besides its inputs, a run gets text from outside as the payload of a signal, its own or a child's, and as
// a message to an agent.
void UntrustedFlow::trace_upstream() {
  const std::vector<orchestration::Task>& tasks = run_.definition().tasks;
  std::unordered_set<std::uint32_t> upstream;
  std::vector<std::uint32_t> open = tasks[task_.definition].dependencies;
  std::vector<std::uint32_t> below;
  while (!open.empty()) {
    const std::uint32_t index = open.back();
    open.pop_back();
    if (!upstream.insert(index).second) continue;
    const orchestration::Task& task = tasks[index];
    open.insert(open.end(), task.dependencies.begin(), task.dependencies.end());
    if ((task.wait || task.workflow) && collect_framed(core::task_value(run_, index), texts_))
      below.push_back(index);
    if (task.prompt && collect_framed_messages(run_, run_.tasks[index], texts_)) below.push_back(index);
  }
  while (!below.empty()) {
    const std::uint32_t index = below.back();
    below.pop_back();
    if (!upstream.contains(index) || !reached_.insert(index).second) continue;
    below.insert(below.end(), tasks[index].dependents.begin(), tasks[index].dependents.end());
  }
}

// The output of a wait is what its sender wrote, with the frames that it needs.
bool UntrustedFlow::output_is_derived(std::uint32_t index) const {
  const orchestration::Task& task = run_.definition().tasks[index];
  return (task.needs_agent() || task.workflow) && (everywhere_ || reached_.contains(index));
}

bool UntrustedFlow::is_derived(const Expression& expression) {
  return std::ranges::any_of(expression.paths(), [&](const std::vector<std::string>& path) {
    if (path.empty() || path[0] == "run" || path[0] == "index") return false;
    if (path[0] == "inputs" && ancestors_.empty()) return false;
    if (path[0] == "tasks" && path.size() > 2 && std::ranges::count(kFactsOfATask, path[2]) > 0) return false;
    if (path[0] == "item" && !traced_) {
      const std::optional<Template>& items = run_.definition_of(task_).for_each;
      return items && is_derived(*items);
    }
    trace();
    if (path[0] == "item") return item_;
    if (path[0] == "inputs")
      return path.size() == 1 ? !inputs_.empty() : std::ranges::count(inputs_, path[1]) > 0;
    if (path.size() == 1) return everywhere_ || !reached_.empty();
    const auto index = run_.definition().find_task(path[1]);
    return index && output_is_derived(*index);
  });
}

bool UntrustedFlow::is_derived(const Template& text) {
  return std::ranges::any_of(text.expressions(), [&](const Expression& each) { return is_derived(each); });
}

Result<std::string> UntrustedFlow::render_prompt(const Template& text) {
  auto plain = core::render(run_, &task_, text, Template::Quoting::kPlain);
  if (!plain.ok() || !is_derived(text)) return plain;
  std::string out;
  for (std::size_t i = 0; i < text.pieces().size(); ++i) {
    out += text.pieces()[i];
    if (i >= text.expressions().size()) break;
    const Expression& expression = text.expressions()[i];
    EZ_ASSIGN(const Value value, core::evaluate(run_, &task_, expression));
    const std::string inserted = value.is_string() ? value.as_string() : to_json(value);
    // A frame that a task wrote itself says nothing about the text around it.
    const bool framed = is_derived(expression) && needs_frame(value, expression);
    out += framed ? mark_untrusted(unmark_untrusted(inserted), kDerivedSource) : inserted;
  }
  return out;
}

bool UntrustedFlow::inserts_a_copy(const Template& text) {
  // The check of a requirement is code that an agent has written, and it names what the description names.
  const std::optional<Template>& verify = run_.definition_of(task_).verify;
  if (run_.goal && task_.definition < run_.goal->steps.size() && verify && &text == &*verify) return false;
  if (!is_derived(text)) return false;
  const CopyFinder finder(texts_);
  bool found = false;
  for (const Expression& expression : text.expressions()) {
    if (!is_derived(expression)) continue;
    const auto value = core::evaluate(run_, &task_, expression);
    if (!value.ok() || !needs_frame(*value, expression)) continue;
    each_text_of(*value, [&](const Value& each) { found = found || finder.finds(each.as_string()); });
  }
  return found;
}

Value UntrustedFlow::derived_data() {
  const orchestration::Task& definition = run_.definition_of(task_);
  if (definition.dependencies.empty() && ancestors_.empty()) return {};
  trace();
  Value out;
  if (!inputs_.empty()) out.set("inputs", Value::List(inputs_.begin(), inputs_.end()));
  if (item_) out.set("item", true);
  Value::List tasks;
  for (const std::uint32_t index : definition.dependencies) {
    if (output_is_derived(index)) tasks.emplace_back(run_.definition().tasks[index].id);
  }
  if (!tasks.empty()) out.set("tasks", std::move(tasks));
  return out;
}

Status keep_from_shell(UntrustedFlow& flow, const Template& text, std::string_view rendered,
                       std::string_view key) {
  if (!holds_untrusted(rendered) && !flow.inserts_a_copy(text)) return {};
  return Error(Code::InputInvalid,
               std::string(key) +
                   ": untrusted text, or a task's copy of it, may stand in a prompt only; "
                   "a program reads it from the file $EZ_INPUT");
}

}  // namespace ez::engine
