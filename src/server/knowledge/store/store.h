// Store: where the graph is kept. Every node is of one namespace, and no relation leaves it.
//
// Thread-safe; calls block. Errors of all: KNOWLEDGE_UNAVAILABLE, DISK_FULL, OVERLOADED. A write that failed
// was made whole or not at all, and may be repeated.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/value.h"

namespace ez::knowledge {

struct NodeKey {
  std::string label;
  std::string id;
};

struct Node {
  NodeKey key;
  // Texts, numbers, booleans and lists of texts. `id` and `namespace` are among them; `repository` says what
  // it is deleted with; `text` is searched.
  Value properties;
  std::string vector{};  // similarity/vectors.h

  [[nodiscard]] std::string text(std::string_view name) const {
    return std::string(properties.string_or(name, ""));
  }
  [[nodiscard]] std::int64_t number(std::string_view name) const { return properties.int_or(name, 0); }
};

// There is one for the same ends, type and property `attempt`; none when an end is missing.
struct Relation {
  NodeKey from;
  std::string type;
  NodeKey to;
  Value properties = Value::Map{};
};

// Made in this order. Nodes and relations replace those that are there.
struct Change {
  // Tasks that lose SOLVED, FAILED, TOUCHED and their solution. Agents and files of no other task go too.
  std::vector<std::string> cleared{};
  std::vector<Node> nodes{};
  std::vector<std::string> unlinked{};  // tasks that lose their SIMILAR_TO
  std::vector<Relation> relations{};
  std::vector<NodeKey> removed{};  // with their relations
};

struct Listing {
  std::string label;
  std::size_t limit = 0;
  std::string after{};  // in the order of ids
  std::optional<std::string> repository{};
  std::vector<std::string> words{};  // of words_of(). Those with any of them instead, the best first
};

struct QueryRequest {
  std::string text;
  Value parameters = Value::Map{};
  std::size_t max_rows = 1'000;
  std::int64_t timeout_ms = 5'000;
  bool native = false;  // the store's own Cypher, over all namespaces
  bool write = false;   // of a native one
};

struct Table {
  Value::List columns;
  Value::List rows;  // lists; one more than max_rows says that there are more
};

class Store {
 public:
  virtual ~Store() = default;
  // Makes tables or constraints, and indexes. Before all else, and again after a failure.
  [[nodiscard]] virtual Status prepare() = 0;
  // Ends calls that are under way, for good.
  virtual void cancel() = 0;

  [[nodiscard]] virtual Status write(const std::string& name_space, const Change& change) = 0;
  // Its nodes, and the agents that worked nowhere else.
  [[nodiscard]] virtual Status erase_repository(const std::string& name_space,
                                                const std::string& repository) = 0;
  // Takes what was deleted out of the store's files too, where the store can.
  [[nodiscard]] virtual Status scrub() { return {}; }
  // Notes of the graph's keeper, which no query in a namespace sees: numbers by name.
  [[nodiscard]] virtual Status set_mark(const std::string& name, std::int64_t value) = 0;
  [[nodiscard]] virtual Result<Value> marks() = 0;

  [[nodiscard]] virtual Result<std::vector<std::string>> namespaces() = 0;
  // Those that are there, in the order of `ids`.
  [[nodiscard]] virtual Result<std::vector<Node>> get(const std::string& name_space, const std::string& label,
                                                      const std::vector<std::string>& ids) = 0;
  [[nodiscard]] virtual Result<std::vector<Node>> list(const std::string& name_space,
                                                       const Listing& listing) = 0;
  // Also CYPHER_INVALID, CYPHER_UNSUPPORTED, CYPHER_LIMIT.
  [[nodiscard]] virtual Result<Table> query(const std::string& name_space, const QueryRequest& request) = 0;
};

// The words of a listing as FTS5 and Lucene both read them.
[[nodiscard]] inline std::string any_of_words(const Listing& listing) {
  constexpr std::size_t kMaxWords = 32;
  std::string out;
  for (std::size_t i = 0; i < listing.words.size() && i < kMaxWords; ++i)
    out += (i == 0 ? "\"" : " OR \"") + listing.words[i] + "\"";
  return out;
}

}  // namespace ez::knowledge
