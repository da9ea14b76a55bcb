// Fields: reads the members of a JSON object and remembers the first mistake, naming the field
// ("results[2].output").
//
//   Fields fields(body);
//   const std::string name = fields.need_line("name", 128);
//   EZ_TRY(fields.done());
//
// A member that is null counts as absent, and so does every member after a mistake. done() refuses members
// that nobody asked for: a misspelt one must not be ignored in silence. The objects of one document can share
// their mistake (ReadContext). Not thread-safe; the object, its context and its path outlive it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez {

// Where a value stands in a document; made on the stack, text only when something is wrong.
struct FieldPath {
  const FieldPath* parent = nullptr;
  std::string_view key;
  std::size_t index = 0;
  bool is_index = false;

  [[nodiscard]] FieldPath at(std::string_view member) const& { return {this, member, 0, false}; }
  [[nodiscard]] FieldPath at(std::size_t element) const& { return {this, {}, element, true}; }
  // The parent is only pointed to, so it has to have a name.
  FieldPath at(std::string_view member) const&& = delete;
  FieldPath at(std::size_t element) const&& = delete;
  [[nodiscard]] std::string text() const;  // "messages[2].content", "" at the root
};

struct ReadContext {
  Code code = Code::RequestInvalid;
  std::optional<Error> error;
  void fail(const FieldPath& path, std::string_view what);  // the first one stays
  [[nodiscard]] bool failed() const { return error.has_value(); }
};

class Fields {
 public:
  // `where`: what stands before the field's name in errors. `strict` false: unknown members are allowed, for
  // what agents of other versions send.
  explicit Fields(const Value& object, std::string where = "", bool strict = true);
  // One object of a larger document.
  Fields(ReadContext& context, const Value& object, const FieldPath& path);
  Fields(const Fields&) = delete;
  Fields& operator=(const Fields&) = delete;

  // A text of at most max_bytes, without NUL; empty when absent.
  std::string text(std::string_view key, std::size_t max_bytes);
  // The same without any control character.
  std::string line(std::string_view key, std::size_t max_bytes);
  std::string need_line(std::string_view key, std::size_t max_bytes);
  // A SHA-256 in hexadecimal digits; empty when absent.
  std::string sha256(std::string_view key);
  std::int64_t number(std::string_view key, std::int64_t fallback, std::int64_t least, std::int64_t most);
  std::int64_t need_number(std::string_view key, std::int64_t least, std::int64_t most);
  bool flag(std::string_view key, bool fallback);
  // Empty when absent.
  const Value::List& list(std::string_view key, std::size_t max_items);
  // A map; an empty one when absent.
  Value map(std::string_view key);
  // Whatever it is; null when absent.
  Value any(std::string_view key);
  // A list of texts without control characters.
  std::vector<std::string> lines(std::string_view key, std::size_t max_items, std::size_t max_bytes);

  // For documents that are passed on, and bounded as a whole: nothing is copied that need not be, and absent
  // is not the same as empty.
  [[nodiscard]] const Value* find(std::string_view key);
  [[nodiscard]] const Value* find_list(std::string_view key);
  [[nodiscard]] const Value* need_list(std::string_view key);
  [[nodiscard]] const Value* find_map(std::string_view key);
  [[nodiscard]] std::string string(std::string_view key);       // any bytes; empty when absent
  [[nodiscard]] std::string need_string(std::string_view key);  // not empty
  // Also when it is written as 12.0.
  [[nodiscard]] std::optional<std::int64_t> integer(std::string_view key, std::int64_t least,
                                                    std::int64_t most);
  [[nodiscard]] std::optional<double> real(std::string_view key);
  [[nodiscard]] std::optional<bool> boolean(std::string_view key);
  // The members that nobody asked for; null when there are none.
  [[nodiscard]] Value rest() const;

  [[nodiscard]] const FieldPath& path() const { return path_; }
  void fail(std::string_view key, std::string_view what);
  void fail(Error error);

  // The first mistake, or an unknown member. Errors: REQUEST_INVALID.
  [[nodiscard]] Status done();

 private:
  const Value* find_kind(std::string_view key, Value::Kind kind, std::string_view otherwise);

  const std::string where_;  // this and the next two: of an object that is read alone
  const FieldPath own_path_;
  ReadContext own_context_;
  ReadContext& context_;
  const Value& object_;
  const FieldPath& path_;
  const bool strict_ = true;
  std::vector<std::string_view> known_;
};

}  // namespace ez
