// Runs languages/NAME/projects.yaml of each language (docs/contributing/languages.md).
#include <gtest/gtest.h>

#include "base/re2_text.h"
#include "base/tree_file.h"
#include "base/value_members.h"
#include "config/network_list.h"
#include "config/source_tree.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "project/product_guess.h"
#include "project/project.h"
#include "project/setup_guess.h"
#include "project/tree_test_support.h"

namespace ez::project {
namespace {

using languages::Ecosystem;
using Answers = std::map<std::string, std::string>;

Answers about_files(const Value& listed) {
  ProjectFiles files;
  for (const auto& [path, text] : listed.as_map()) files[path] = text.as_string();
  const FileTree tree = tree_of(files);
  const Project found = look_at_project(tree);
  const Guess setup = guess_setup({tree, [](std::string_view) { return true; }, found.check()});
  EXPECT_TRUE(config::NetworkList::parse(setup.network).ok());
  for (const std::string_view entry : languages::words_of(found.registry, ", "))
    EXPECT_EQ(config::network_entry_problem(entry), "");
  return {{"language", found.language},
          {"check", found.check()},
          {"installs", setup.title},
          {"starts", guess_product(tree).value_or(ProductGuess()).run}};
}

Answers about_output(std::string_view text) {
  languages::RunnerOutput output{languages::TestCollector()};
  std::string shown;
  for (const auto make : languages::list_of_all(&Ecosystem::result_lines)) {
    const auto format = make(output);
    for (const std::string_view line : languages::lines_of(text)) {
      if (!format->read_event(line, shown)) format->read(line);
    }
    format->end(shown);
  }
  for (auto& summary : output.unless_hooked) output.listed.take(summary.second);
  constexpr const char* kOutcomes[] = {"skipped", "passed", "failed"};
  Answers out;
  for (const languages::TestResult& test : output.listed.finish().tests) {
    std::string& ids = out[kOutcomes[static_cast<int>(test.outcome)]];
    ids += (ids.empty() ? "" : ", ") + test.id();
  }
  return out;
}

Answers about_command(const Value& asked) {
  const std::string_view line = asked.string_or("line", "");
  const languages::TestList only{
      {std::string(asked.string_or("suite", "")), std::string(asked.string_or("test", ""))}};
  for (const Ecosystem& one : languages::all_ecosystems()) {
    if (one.runner_options == nullptr) continue;
    if (const auto added = one.runner_options({line, line, languages::words_of(line, " "), only}))
      return {{"adds", added->options + added->at_end}};
  }
  return {{"adds", ""}};
}

Answers about_change(const Value& asked) {
  const languages::ManifestChange change{asked.string_or("file", ""), asked.string_or("before", ""),
                                         asked.string_or("after", "")};
  return {{"settings", languages::keeps_settings(change) ? "kept" : "changed"}};
}

Answers answers_to(const Value& example) {
  if (const Value* files = example.find("files")) return about_files(*files);
  if (const Value* command = example.find("command")) return about_command(*command);
  if (const Value* change = example.find("change")) return about_change(*change);
  return about_output(example.string_or("output", ""));
}

class EcosystemCorpus : public testing::TestWithParam<const char*> {};

TEST_P(EcosystemCorpus, GivesTheExpectedAnswers) {
  const std::string path = std::string("src/work/languages/") + GetParam() + "/projects.yaml";
  const std::string text = read_in_tree(languages::own_variable("EZ_SOURCE_DIR"), path, kMaxProjectFileBytes);
  config::SourceError error;
  const auto source = config::SourceTree::parse(text, error, {kMaxProjectFileBytes, 16, 10'000});
  ASSERT_NE(source, nullptr) << path;
  const Value examples = source->to_value(source->root());
  ASSERT_TRUE(examples.is_map()) << path;
  for (const auto& [title, example] : examples.as_map()) {
    SCOPED_TRACE(title);
    const Answers answers = answers_to(example);
    for (const auto& [key, expected] : member_at(example, "expect").as_map())
      EXPECT_EQ(answers.contains(key) ? answers.at(key) : "(no answer)", expected.as_string()) << key;
  }
}

constexpr const char* kListedLanguages[] = {
#define EZ_LANGUAGE(name) #name,
#include "languages/list.def"
#undef EZ_LANGUAGE
};
INSTANTIATE_TEST_SUITE_P(Each, EcosystemCorpus, testing::ValuesIn(kListedLanguages),
                         [](const auto& one) { return std::string(one.param); });

// One that is malformed would take those of all other languages with it.
TEST(Ecosystems, PatternsCompileAndDoNotMatchEverything) {
  for (const auto member :
       {&Ecosystem::needs_network, &Ecosystem::report_folders, &Ecosystem::reports_in_modules,
        &Ecosystem::report_lookalikes, &Ecosystem::runs_no_tests, &Ecosystem::found_no_tests,
        &Ecosystem::build_failures, &Ecosystem::test_is_file}) {
    const RE2 pattern(languages::pattern_of_all(member));
    EXPECT_TRUE(pattern.ok() && !RE2::PartialMatch("", pattern)) << pattern.pattern();
  }
}

}  // namespace
}  // namespace ez::project
