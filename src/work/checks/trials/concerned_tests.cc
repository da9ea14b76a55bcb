#include "checks/trials/concerned_tests.h"

#include <algorithm>
#include <set>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "checks/reading/check_text.h"
#include "checks/results/test_comparison.h"
#include "checks/trials/test_calls.h"
#include "languages/ecosystem.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxConcernedFiles = 100;
constexpr std::size_t kMaxSearchedTestBytes = 256 << 10;  // once for each changed line

std::string_view folder_of_test(std::string_view path) {
  return path.substr(0, path.size() - file_name(path).size());
}

// By which another file would import it.
std::vector<std::string> names_of_test_file(std::string_view path) {
  const std::string stem(file_stem(path)), folder(file_name(strip(folder_of_test(path), "/")));
  if (stem != "test" && stem != "tests") return {stem};
  return {folder + "." + stem, "./" + stem, "from ." + stem, "from " + stem, folder + " import " + stem};
}

// Whether a line of Go assigns to anything but variables that `edits` declare within a function.
bool assigns_undeclared(const std::string& line, std::string_view edits) {
  static const RE2 kTargets(R"(\s*(?:if |for )?([\w, ]+?) ?[-+]?=[^=](?:[^=]|[=!<>]=)*)");
  if (!languages::has_match(line, R"([\w\]] ?[-+]?=[^=])")) return false;
  std::string targets;
  if (!RE2::FullMatch(line, kTargets, &targets)) return true;
  return std::ranges::any_of(words_of(targets, ", "), [&](std::string_view target) {
    const std::string name(target);
    return name != "_" && !languages::has_match(edits, R"(^\+[ \t]+(?:var )" + name + R"(\b|(?:\w+, )*)" +
                                                           name + R"((?:, \w+)* :=))");
  });
}

class ConcernSearch {
 public:
  ConcernSearch(const ConcernRequest& request, bool of_work)
      : request_(request),
        changes_(request.changes),
        commit_(of_work ? changes_.work() : changes_.base()),
        listed_(of_work ? request.work : request.before),
        chosen_(listed_.tests.size()) {}

  Result<ConcernedTests> find(const WorkChanges::Filter& differs) {
    files_ = changes_.paths(differs);
    const std::size_t changed = files_.size();
    for (std::size_t i = 0; i < files_.size(); ++i) {
      if (files_.size() > kMaxConcernedFiles) return ConcernedTests{{}, "many test files are concerned"};
      const std::string path = files_[i];
      EZ_ASSIGN(const std::string why, take_file(path, i < changed));
      if (!why.empty()) return ConcernedTests{{}, std::string(path).append(" ").append(why)};
    }
    ConcernedTests found;
    for (std::size_t i = 0; i < chosen_.size(); ++i) {
      const TestResult& test = listed_.tests[i];
      const TestResult *before = request_.before.find(test), *now = request_.work.find(test);
      const bool has_turned = before == nullptr || now == nullptr || before->outcome != now->outcome;
      if (chosen_[i] || has_turned) found.tests.push_back(test);
    }
    return found;
  }

  // The likeliest to fail, were it not for what a new test file does.
  void take_tests_named_after_sources() {
    for (const std::string& path :
         changes_.paths([](const WorkFile& file) { return file.role == FileRole::kSource; })) {
      const std::string stem = RE2::QuoteMeta(std::string(file_stem(path)));
      const RE2 named(std::string(R"((?i)\b(?:test_?)").append(stem).append("|").append(stem) +
                      R"([._]?(?:tests?|spec))\b)");
      choose([&](const TestResult& test) { return RE2::PartialMatch(test.suite, named); });
    }
  }

 private:
  // False: there is none.
  bool choose(const std::function<bool(const TestResult&)>& which) {
    bool any = false;
    for (std::size_t i = 0; i < chosen_.size(); ++i) {
      if (which(listed_.tests[i])) chosen_[i] = any = true;
    }
    return any;
  }

  void add_file(const std::string& path) {
    if (files_.size() <= kMaxConcernedFiles && std::ranges::count(files_, path) == 0) files_.push_back(path);
  }

  // Gives why the file concerns all tests; empty: it does not.
  Result<std::string> take_file(const std::string& path, bool is_changed) {
    const FileRole role = request_.paths.role_of(path);
    if (role != FileRole::kTest && (role != FileRole::kSource || !is_changed))
      return std::string("is shared by the tests");
    const bool of_work = commit_ == changes_.work();
    const bool is_there = changes_
                              .paths([&](const WorkFile& file) {
                                return file.path == path && (of_work ? file.new_mode : file.old_mode).empty();
                              })
                              .empty();
    EZ_ASSIGN(const std::string text, text_at(of_work == is_there ? changes_.work() : changes_.base(), path));
    TestOutline outline =
        outline_of(path, text, role == FileRole::kTest ? TestHost::kTestFile : TestHost::kSource,
                   request_.paths.check_runs_doctests());
    std::erase_if(outline.cases, [](const TestCase& one) { return one.kind == TestKind::kSupport; });
    if (outline.cases.empty() || !outline.problem.empty()) return std::string("may be shared by the tests");
    if (!choose_cases(path, outline, is_there)) return std::string("has tests that no runner has listed");
    if (role == FileRole::kSource) return std::string();
    EZ_TRY(add_users(path));
    return is_changed ? read_edits(path, text) : std::string();
  }

  [[nodiscard]] Result<std::string> text_at(const std::string& commit, const std::string& path) const {
    return request_.git.text({"cat-file", "blob", commit + ":" + path});
  }

  // False: the runners do not list them. Those of a file that is not there are listed for the other commit.
  bool choose_cases(const std::string& path, const TestOutline& outline, bool is_there) {
    const TestResults& other = &listed_ == &request_.work ? request_.before : request_.work;
    const auto has = [&](const std::function<bool(const TestResult&)>& which) {
      return is_there ? choose(which) : std::ranges::any_of(other.tests, which);
    };
    if (has([&](const TestResult& test) { return is_suite_of(test.suite, path); })) return true;
    return std::ranges::all_of(outline.cases, [&](const TestCase& one) {
      return has([&](const TestResult& test) {
        return names_test(one.name, test) || has_whole_word(test.suite, one.name);
      });
    });
  }

  Status add_users(const std::string& path) {
    const std::vector<std::string> names = names_of_test_file(path);
    EZ_ASSIGN(const std::vector<std::string> users,
              programs_with_words(request_.git, changes_.work(), {names.begin(), names.end()}));
    // A source that says `cart` does not mean tests/cart.rs.
    const bool is_distinct = request_.paths.role_of(file_name(path)) == FileRole::kTest;
    for (const std::string& user : users) {
      if (is_distinct || request_.paths.role_of(user) != FileRole::kSource) add_file(user);
    }
    return {};
  }

  // Of the work's version. Empty: it cannot be told.
  [[nodiscard]] std::string text_outside_cases(const std::string& path) const {
    Result<std::string> text = text_at(changes_.work(), path);
    if (!text.ok() || text->size() > kMaxSearchedTestBytes) return "";
    const TestOutline outline = outline_of(path, *text, TestHost::kTestFile, false);
    if (!outline.problem.empty()) return "";
    for (const TestCase& one : outline.cases) {
      // Its first and last lines may hold other code too.
      const std::size_t begin = text->find('\n', one.span.begin), end = text->rfind('\n', one.span.end - 1);
      if (one.kind == TestKind::kCase && begin < end && end != std::string::npos)
        text->replace(begin, end - begin, end - begin, '\n');
    }
    return "\n" + *text + "\n";
  }

  Result<std::string> read_edits(const std::string& path, const std::string& text) {
    static const RE2 kSharesFolder(languages::pattern_of_all(&languages::Ecosystem::tests_share_folder));
    EZ_ASSIGN(const std::string diff, request_.git.text({"diff-tree", "-r", "-a", "-U0", changes_.base(),
                                                         changes_.work(), "--", ":(literal)" + path}));
    const std::string_view edits = std::string_view(diff).substr(std::min(diff.find("\n@@"), diff.size()));
    const std::string with_imports = text + std::string(edits);
    const std::string outside = text_outside_cases(path);
    bool shares_folder = false;
    for (const std::string_view edit : words_of(edits, "\n")) {
      if (edit[0] == '@' || edit[0] == '\\' || strip(edit.substr(1)).empty()) continue;
      // Within a case, a line without indentation belongs to a text.
      const bool is_in_case =
          edit[0] == '+' && !outside.empty() && !contains(outside, "\n" + std::string(edit.substr(1)) + "\n");
      const std::string line = (is_in_case ? " " : "") + std::string(edit.substr(1));
      if (changes_shared_state(line, with_imports))
        return std::string("changes state that other tests may see");
      shares_folder = shares_folder || (is_in_case ? assigns_undeclared(line, edits)
                                                   : languages::has_match(edit, R"(^-|[\w\]] ?[-+]?=[^=])"));
    }
    // An edit that begins within a function may be one of a helper, which the files beside it use unnamed.
    // An assignment may be to a variable of their package.
    if (RE2::FullMatch(path, kSharesFolder) &&
        (shares_folder || languages::has_match(edits, R"(^@@.*\n\+[ \t]+[^"\s])"))) {
      EZ_ASSIGN(const std::string beside, request_.git.text({"ls-tree", "-z", "--name-only", commit_, "--",
                                                             "./" + std::string(folder_of_test(path))}));
      for (const std::string& other : split_zero(beside)) {
        if (RE2::FullMatch(other, kSharesFolder)) add_file(other);
      }
    }
    return std::string();
  }

  const ConcernRequest& request_;
  const WorkChanges& changes_;
  const std::string& commit_;  // whose test files the tree has
  const TestResults& listed_;  // of that commit
  std::vector<bool> chosen_;   // of those
  std::vector<std::string> files_;
};

// With the work's code, the earlier files may have tests that were not listed before: a failure had ended the
// run, or their cases come from the code. They are added as skipped, since they need not exist.
void add_possible_tests(const ConcernRequest& request, TestList& tests) {
  // After a mended failure, an earlier test may have the title of a new one.
  const bool mends = std::ranges::count(tests, TestOutcome::kFailed, &TestResult::outcome) > 0;
  for (const TestResult& test : request.work.tests) {
    if (request.before.find(test) == nullptr &&
        (mends || !is_among_titles(request.changes.tests().added, test)))
      tests.push_back(
          {.suite = test.suite, .name = test.name, .outcome = TestOutcome::kSkipped, .step = test.step});
  }
  std::set<std::tuple<std::size_t, std::string, std::string>> possible;
  for (const TestResult& test : tests) {
    const std::size_t parameters = test.name.find('[');
    if (parameters != std::string::npos && parameters > 0 && test.name.ends_with(']'))
      possible.emplace(test.step, test.suite, test.name.substr(0, parameters));
  }
  for (const auto& [step, suite, name] : possible)
    tests.push_back({.suite = suite, .name = name, .outcome = TestOutcome::kSkipped, .step = step});
}

bool is_imported_name(const std::string& name, std::string_view text) {
  const std::string word = "\\b" + name + "\\b";
  return languages::has_match(text,
                              R"(\bimport\b(?:.*|\s*[({][^)}]*))" + word + "|" + word + R"(.*\brequire\()");
}

}  // namespace

Result<ConcernedTests> earlier_tests_concerned(const ConcernRequest& request) {
  ConcernSearch search(request, false);
  search.take_tests_named_after_sources();
  EZ_ASSIGN(ConcernedTests found, search.find([](const WorkFile& file) { return file.guarded; }));
  if (found.why_all.empty()) add_possible_tests(request, found.tests);
  return found;
}

Result<ConcernedTests> new_tests_concerned(const ConcernRequest& request) {
  return ConcernSearch(request, true).find([](const WorkFile& file) {
    return (file.role != FileRole::kSource && file.role != FileRole::kGenerated) ||
           !file.later_tests_blob.empty();
  });
}

bool changes_shared_state(std::string_view line, std::string_view text) {
  static const RE2 kShared(languages::pattern_of_all(&languages::Ecosystem::shared_state));
  static const RE2 kMember(R"((?:^|[;:{])\s*(\w+)(?:\.\w+|\[[^\]]*\])+\s*)"
                           R"([-+*|]?=(?:[^=>]|$)|(?:^|[;:{])\s*(\w+)[\w.]*)"
                           R"(\.(?:update|append|insert|extend|pop|clear|setdefault|push)\()");
  if (RE2::PartialMatch(re2_text(line), kShared)) return true;
  auto rest = re2_text(line);
  for (std::string assigned, filled; RE2::FindAndConsume(&rest, kMember, &assigned, &filled);) {
    const std::string name = assigned + filled;
    const RE2 alias(std::string(R"((?m)\b)").append(name).append(R"( *= *(\w+)[\w.]* *(?:;|$))"));
    std::string original;
    if (is_imported_name(name, text) ||
        (RE2::PartialMatch(re2_text(text), alias, &original) && is_imported_name(original, text)))
      return true;
  }
  return false;
}

bool is_suite_of(std::string_view suite, std::string_view path) {
  const auto ends_path = [](std::string_view whole, std::string_view end) {
    return !end.empty() && whole.ends_with(end) &&
           (whole == end || whole[whole.size() - end.size() - 1] == '/');
  };
  if (ends_path(path, suite)) return true;
  std::string module(suite.substr(0, suite.find('$')));
  if (!contains(module, ".")) return false;  // a package or a group of that name may span files
  std::ranges::replace(module, '.', '/');
  const std::string_view bare = path.substr(0, path.rfind('.'));
  return ends_path(bare, module) || ends_path(bare, std::string_view(module).substr(0, module.rfind('/')));
}

}  // namespace ez::agents::checks
