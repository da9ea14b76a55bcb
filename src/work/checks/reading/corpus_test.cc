// Runs each language's tests.corpus; docs/contributing/languages.md has the format.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "checks/reading/test_cases.h"
#include "languages/syntax/syntax.h"

namespace ez::agents::checks {
namespace {

struct CorpusFile {
  std::string path;
  std::string names;
  std::vector<std::string> lines{};

  // With that line toggled: a line with + is put in, any other is left out.
  [[nodiscard]] TestFile read(const std::string* toggled = nullptr) const {
    std::string text;
    for (const std::string& line : lines) {
      if (line.starts_with('+') == (&line == toggled)) text += line.substr(line.empty() ? 0 : 2) + "\n";
    }
    return {path, text, path.starts_with("tests/") ? TestHost::kTestFile : TestHost::kSource, true};
  }
};

std::vector<CorpusFile> corpus_files() {
  const char* root = std::getenv("EZ_SOURCE_DIR");
  std::vector<CorpusFile> files;
  for (const auto& folder :
       std::filesystem::directory_iterator(std::string(root ? root : ".") + "/src/work/languages")) {
    std::ifstream corpus(folder.path() / "tests.corpus");
    for (std::string line; std::getline(corpus, line);) {
      if (line.starts_with("= ")) {
        files.push_back({line.substr(2, line.find(':') - 2), line.substr(line.find(':') + 1)});
      } else {
        files.at(files.size() - 1).lines.push_back(line);
      }
    }
  }
  return files;
}

TEST(LanguageCorpus, HasItsTestsFound) {
  std::set<const languages::Syntax*> covered;
  for (const CorpusFile& file : corpus_files()) {
    const TestFile read = file.read();
    std::string names;
    for (const TestCase& test : read.outline.cases) {
      if (test.kind != TestKind::kSupport) names += (names.empty() ? " " : ", ") + test.name;
    }
    EXPECT_EQ(names, file.names) << file.path;
    EXPECT_EQ(read.outline.problem, "") << file.path;
    covered.insert(languages::syntax_of(file.path));
  }
  for (const languages::Syntax* syntax : languages::all_syntaxes())
    EXPECT_TRUE(syntax->grammar.empty() || covered.contains(syntax)) << syntax->name << " has no corpus";
}

TEST(LanguageCorpus, HasEachMarkedLineJudged) {
  for (const CorpusFile& file : corpus_files()) {
    const TestFiles whole{file.read()};
    for (const std::string& line : file.lines) {
      if (line.empty() || line[0] == ' ') continue;
      SCOPED_TRACE(file.path + ": " + line);
      const TestFiles toggled{file.read(&line)};
      const TestChanges changes = compare_tests(whole, toggled);
      EXPECT_EQ(!changes.weakened.empty(), line[0] == '!');
      EXPECT_EQ(!changes.skipped.empty(), line[0] == '+');
      EXPECT_TRUE(changes.deleted.empty() && changes.unparsed.empty());
      const TestChanges undone = compare_tests(toggled, whole);
      EXPECT_TRUE(undone.weakened.empty() && undone.skipped.empty()) << "the opposite change is harmless";
    }
  }
}

}  // namespace
}  // namespace ez::agents::checks
