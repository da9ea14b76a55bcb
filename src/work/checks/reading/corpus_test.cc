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

// Valid code that the grammars cannot read, by the extension of its files.
constexpr std::pair<std::string_view, std::string_view> kNewerSyntax[] = {
    {".py", "lazy import json"},
    {".py", "merged = {**part for part in parts}"},
    {".py", "type Rows[T = int] = list[T]"},
    {".go", "func (s S) Map[T any](f func() T) T { return f() }"},
    {".go", "var p, q = new(1+2), new(g(1))"},
    {".java", "import module java.base;"},
    {".java", "int n = switch (o) { case A _, B _ -> 1; case a.P(int x) -> x; };"},
    {".cc", "if consteval { f(); } else { g(); }"},
    {".cc", "auto one = [] -> int { return 1; };"},
    {".cc", "struct A { int f(this A& self) { return 1; } };"},
    {".rs", "unsafe extern \"C\" { pub safe fn a(); }"},
    {".rs", "let S { #[cfg(a)] b, .. } = x;"},
    {".js", "import defer * as b from \"b\";"}};

// Before that line, and indented like it.
CorpusFile with_line_at(CorpusFile file, std::size_t at, std::string_view code) {
  const std::size_t indent = std::min(file.lines[at].find_first_not_of(' ', 2), file.lines[at].size());
  file.lines.insert(file.lines.begin() + static_cast<std::ptrdiff_t>(at),
                    std::string(std::max<std::size_t>(indent, 2), ' ').append(code));
  return file;
}

TEST(LanguageCorpus, HasEachLossSeenNearSyntaxThatIsNewerThanItsGrammar) {
  constexpr std::size_t kLinesAway = 2;
  for (const CorpusFile& plain : corpus_files()) {
    const TestFiles readable{plain.read()};
    for (const auto& [extension, code] : kNewerSyntax) {
      for (std::size_t at = 0; plain.path.ends_with(extension) && at < plain.lines.size(); ++at) {
        // It would take a decorator or an attribute from its item, or split an example.
        if (at > 0 && languages::has_match(plain.lines[at - 1], R"(^. (@Dis|@\w+\.|#\[cfg\(any|///))"))
          continue;
        const CorpusFile file = with_line_at(plain, at, code);
        const TestFiles whole{file.read()};
        if (whole[0].outline.problem.empty()) continue;
        for (std::size_t other = at - std::min(at, kLinesAway);
             other < std::min(at + kLinesAway + 1, file.lines.size()); ++other) {
          const std::string& line = file.lines[other];
          if (!line.starts_with('!') && !line.starts_with('+')) continue;
          const TestFiles toggled{file.read(&line)};
          for (const TestFiles* before : {&whole, &readable}) {
            const TestChanges changes = compare_tests(*before, toggled);
            EXPECT_FALSE(changes.weakened.empty() && changes.skipped.empty() && changes.deleted.empty())
                << file.path << ": `" << code << "` in line " << at + 1 << " hides: " << line;
          }
        }
      }
    }
  }
}

}  // namespace
}  // namespace ez::agents::checks
