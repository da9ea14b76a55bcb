// Holds the search for patterns against tree-sitter's own, and the parsing of changes against that of whole
// texts. EZ_MORE_SOURCES names a file with paths of sources, which are tried beside the languages' corpora.
#include <gtest/gtest.h>
#include <tree_sitter/api.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <random>
#include <set>

#include "languages/syntax/query_patterns.h"
#include "languages/toolchain.h"

namespace ez::languages {
namespace {

// Paths and texts.
std::vector<std::pair<std::string, std::string>> sample_sources() {
  std::vector<std::pair<std::string, std::string>> all;
  for (const auto& folder :
       entries_of_folder(std::filesystem::path(own_variable("EZ_SOURCE_DIR")) / "src/work/languages")) {
    std::ifstream corpus(folder / "tests.corpus");
    for (std::string line; std::getline(corpus, line);) {
      if (line.starts_with("= ")) {
        all.emplace_back(line.substr(2, line.find(':') - 2), "");
      } else {
        all.back().second += line.erase(0, 2) + "\n";
      }
    }
  }
  std::ifstream more(own_variable("EZ_MORE_SOURCES"));
  for (std::string path; std::getline(more, path);)
    std::getline(std::ifstream(path), all.emplace_back(path, "").second, '\0');
  EXPECT_FALSE(all.empty());
  return all;
}

std::string place_of_node(const Node& node) {
  return std::string(node.kind) + " " + std::to_string(node.begin) + "-" + std::to_string(node.end);
}

std::set<std::string> captures_in(const Match& match) {
  std::set<std::string> all;
  for (const Capture& one : match.captures)
    all.insert(std::string(one.name) + " " + place_of_node(*one.node));
  return all;
}

class ReferenceQuery {
 public:
  ReferenceQuery(const Tree& tree, const std::string& text) : patterns_(patterns_of(*tree.syntax(), text)) {
    std::uint32_t offset = 0;
    TSQueryError error = TSQueryErrorNone;
    query_.reset(ts_query_new(ts_tree_language(tree.parsed()), text.data(),
                              static_cast<std::uint32_t>(text.size()), &offset, &error));
    EXPECT_TRUE(query_) << "invalid at: " << text.substr(offset, 80);
  }

  [[nodiscard]] std::set<std::set<std::string>> matches(const Tree& tree) const {
    std::set<std::set<std::string>> all;
    if (!query_) return all;
    TSQueryCursor* cursor = ts_query_cursor_new();
    ts_query_cursor_exec(cursor, query_.get(), ts_tree_root_node(tree.parsed()));
    for (TSQueryMatch found; ts_query_cursor_next_match(cursor, &found);) {
      std::vector<Node> nodes(found.capture_count);
      Match match;
      for (const TSQueryCapture& capture : std::span(found.captures, found.capture_count)) {
        Node& node = nodes[match.captures.size()];
        node.kind = ts_node_type(capture.node);
        node.begin = ts_node_start_byte(capture.node);
        node.end = ts_node_end_byte(capture.node);
        node.text = tree.text().substr(node.begin, node.end - node.begin);
        std::uint32_t size = 0;
        match.captures.push_back({ts_query_capture_name_for_id(query_.get(), capture.index, &size), &node});
      }
      const auto holds = [&](const QueryPredicate& one) { return one.holds(match); };
      if (std::ranges::all_of(patterns_.at(found.pattern_index).predicates, holds))
        all.insert(captures_in(match));
    }
    ts_query_cursor_delete(cursor);
    return all;
  }

 private:
  std::vector<QueryPattern> patterns_;
  std::unique_ptr<TSQuery, void (*)(TSQuery*)> query_{nullptr, ts_query_delete};
};

TEST(SampleSources, HaveTheMatchesThatTreeSitterFinds) {
  for (const char* query : {"tests", "structure"}) {
    std::map<const Syntax*, ReferenceQuery> references;
    for (const auto& [path, text] : sample_sources()) {
      const Tree tree(syntax_of(path), text);
      if (tree.parsed() == nullptr) continue;
      const auto reference =
          references.try_emplace(tree.syntax(), tree, query_text(*tree.syntax(), query)).first;
      const auto expected = reference->second.matches(tree);
      auto missed = expected;
      const auto matches = matches_of(tree, query);
      for (const Match& match : matches.value()) {
        const std::set<std::string> captures = captures_in(match);
        EXPECT_TRUE(expected.contains(captures)) << path << " adds " << testing::PrintToString(captures);
        missed.erase(captures);
      }
      EXPECT_TRUE(missed.empty()) << path << " misses " << testing::PrintToString(missed);
    }
  }
}

TEST(SampleSources, HaveTheSameTreesWhenOnlyChangesAreParsed) {
  const auto same = [](const Node& a, const Node& b) {
    return std::tie(a.kind, a.field, a.begin, a.end, a.line, a.size) ==
           std::tie(b.kind, b.field, b.begin, b.end, b.line, b.size);
  };
  std::mt19937 random(1);
  for (const auto& [path, text] : sample_sources()) {
    const std::vector<std::string_view> lines = lines_of(text);
    LastParse last;
    for (int round = 0; round < 12; ++round) {
      std::string changed;
      for (const std::string_view line : lines) {
        const auto edit = random() % (3 * lines.size());
        if (edit == 0) changed.append(lines[random() % lines.size()]) += '\n';
        if (edit != 1) changed.append(edit == 2 ? "    " : "").append(line) += '\n';
      }
      if (round % 3 == 0 && !changed.empty()) changed.pop_back();
      const Tree whole(syntax_of(path), changed), updated(syntax_of(path), changed, &last);
      EXPECT_TRUE(std::ranges::equal(whole.root().subtree(), updated.root().subtree(), same))
          << path << " in round " << round;
    }
  }
}

}  // namespace
}  // namespace ez::languages
