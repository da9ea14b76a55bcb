// What people change in the graph.
#include "base/sha256.h"
#include "knowledge/graph.h"
#include "knowledge/text.h"

namespace ez::knowledge {
namespace {

Result<std::string> lesson_text(const std::string& given) {
  std::string text = single_line(without_secrets(given), kMaxLessonBytes);
  if (text.empty()) return Error(Code::RequestInvalid, "a lesson needs a text");
  return text;
}

}  // namespace

// A hash, so that not even the name of what was forgotten stays.
std::string Graph::forgotten_mark(const std::string& name_space, const std::string& what) {
  return "forgotten/" + sha256_hex(name_space + "\n" + what).substr(0, 32);
}

Status Graph::mark_forgotten(const Editor& editor, const std::string& what) {
  const std::string name = forgotten_mark(editor.name_space, what);
  marks_.set(name, editor.at_ms);
  return written(store_->set_mark(name, editor.at_ms));
}

bool Graph::is_forgotten(const TaskFacts& facts, const std::string& what) const {
  return facts.run_created_ms <= marks_.int_or(forgotten_mark(facts.name_space, what), -1);
}

Result<Node> Graph::item(const std::string& name_space, const std::string& id) {
  EZ_TRY(check_loaded());
  EZ_ASSIGN(const auto found,
            store_->get(name_space, id.find('/') == std::string::npos ? "Lesson" : "Task", {id}));
  if (found.empty())
    return Error(Code::KnowledgeNotFound, "there is no lesson or task " + single_line(id, 200));
  return found[0];
}

Result<std::vector<Node>> Graph::add_lessons(const Editor& editor, const std::string& repository,
                                             const std::vector<std::string>& texts) {
  std::vector<Node> lessons;
  for (const std::string& given : texts) {
    EZ_ASSIGN(const std::string text, lesson_text(given));
    lessons.push_back(lesson_node(editor.name_space, repository, text, "person", editor.name, editor.at_ms));
  }
  const std::lock_guard lock(changing_);
  EZ_TRY(check_loaded());
  Change change;
  std::unique_lock memory(memory_);
  Lessons& kept = indexes_[{editor.name_space, repository}].lessons;
  const Lessons before = kept;
  for (Node& lesson : lessons) {
    lesson = kept.adopted(std::move(lesson));
    if (!put_lesson(lesson, change)) {
      kept = before;
      return Error(Code::WrongState, "a repository has at most " + std::to_string(kMaxLessons) + " lessons",
                   "Make room with `ez knowledge forget`.");
    }
    lesson = change.nodes.back();
  }
  memory.unlock();
  EZ_TRY(written(store_->write(editor.name_space, change)));
  return lessons;
}

Result<Node> Graph::edit_lesson(const Editor& editor, const std::string& id, const std::string& text) {
  EZ_ASSIGN(const std::string cleaned, lesson_text(text));
  const std::lock_guard lock(changing_);
  EZ_ASSIGN(Node lesson, item(editor.name_space, id));
  if (lesson.key.label != "Lesson")
    return Error(Code::RequestInvalid, id + " is a task; only lessons are edited");
  lesson.properties.set("text", cleaned);
  lesson.properties.set("source", "person");
  lesson.properties.set("by", editor.name);
  Change change;
  std::unique_lock memory(memory_);
  change.nodes.push_back(indexes_of(lesson).lessons.put(lesson));
  memory.unlock();
  EZ_TRY(written(store_->write(editor.name_space, change)));
  return change.nodes[0];
}

Status Graph::forget(const Editor& editor, const std::string& id) {
  const std::lock_guard lock(changing_);
  EZ_ASSIGN(const Node node, item(editor.name_space, id));
  const bool is_task = node.key.label == "Task";
  Change change;
  change.removed.push_back(node.key);
  if (is_task) {
    change.cleared.push_back(id);
    EZ_ASSIGN(const auto lessons,
              store_->list(editor.name_space, {"Lesson", kMaxLessons, "", node.text("repository")}));
    for (const Node& lesson : lessons) {
      if (lesson.text("task") == id && !is_of_person(lesson)) change.removed.push_back(lesson.key);
    }
  }
  EZ_TRY(mark_forgotten(editor, id));
  EZ_TRY(written(store_->write(editor.name_space, change)));
  if (is_task) {
    EZ_TRY(reload());  // counts the lessons that it was given again
    return store_->scrub();
  }
  const std::unique_lock memory(memory_);
  indexes_of(node).lessons.remove(id);
  return {};
}

Status Graph::forget_repository(const Editor& editor, const std::string& repository) {
  const std::lock_guard lock(changing_);
  EZ_TRY(check_loaded());
  EZ_ASSIGN(const auto found, store_->get(editor.name_space, "Repository", {repository}));
  if (found.empty() && marks_.find(forgotten_mark(editor.name_space, repository)) == nullptr)
    return Error(Code::KnowledgeNotFound, "nothing is known of the repository " + repository);
  EZ_TRY(mark_forgotten(editor, repository));
  EZ_TRY(written(store_->erase_repository(editor.name_space, repository)));
  std::unique_lock memory(memory_);
  indexes_.erase({editor.name_space, repository});
  memory.unlock();
  return store_->scrub();
}

}  // namespace ez::knowledge
