#include "checks/reading/test_reader.h"

#include <algorithm>
#include <charconv>
#include <map>

#include "checks/reading/check_text.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxTestFileBytes = 4 << 20;
constexpr std::size_t kMaxTestBytes = 64 << 20;
constexpr std::size_t kBatchLineBytes = 128;  // what git says of one object

Result<bool> commit_mentions(const Git& git, const std::string& commit, const std::string& pattern,
                             const std::vector<std::string>& where) {
  GitCall call;
  call.arguments = {"grep", "-qIE", "-e", pattern, commit, "--"};
  call.arguments.insert(call.arguments.end(), where.begin(), where.end());
  EZ_ASSIGN(const ProcessOutcome found, git.run(call));
  return found.exit_code == 0;
}

// Examples in the style of a Python prompt are mere documentation unless something runs them.
Result<bool> runs_doctests(const Git& git, const ProtectedPaths& paths, const std::string& commit) {
  if (paths.check_runs_doctests()) return true;
  return commit_mentions(git, commit, "[Dd]oc[Tt]est|[Ss]ybil|markdown-docs",
                         {":(exclude)*.md", ":(exclude)*.rst", ":(exclude)*.lock"});
}

}  // namespace

Result<std::optional<BlobTexts>> read_blob_texts(const Git& git, const std::vector<FileVersions>& files) {
  BlobTexts texts;
  GitCall call;
  for (const FileVersions& file : files) {
    for (const std::string& blob : file.blobs) {
      if (!blob.empty() && texts.emplace(blob, blob).second) call.input += blob + "\n";
    }
  }
  if (texts.empty()) return std::optional(texts);
  call.arguments = {"cat-file", "--batch-check=%(objectsize) %(objectname)"};
  call.max_output_bytes = kMaxTestBytes + texts.size() * kBatchLineBytes;
  EZ_ASSIGN(const std::string listing, git.text(call));
  std::vector<std::pair<std::string, std::size_t>> wanted;
  std::size_t bytes = 0;
  call.input.clear();
  for (const std::string_view line : lines_of(listing)) {
    std::size_t size = 0;
    std::from_chars(line.data(), line.data() + line.size(), size);
    const std::string blob(line.substr(line.find(' ') + 1));
    if (!texts.contains(blob)) return Error(Code::GitFailed, "git cat-file: " + std::string(line));
    if (size > kMaxTestFileBytes) continue;
    bytes += size;
    call.input += blob + "\n";
    wanted.emplace_back(blob, size);
  }
  if (bytes > kMaxTestBytes) return std::optional<BlobTexts>();
  call.arguments = {"cat-file", "--batch=%(objectname)"};
  EZ_ASSIGN(const ProcessOutcome read, git.run(call));
  std::size_t at = 0;
  for (const auto& [blob, size] : wanted) {
    at += blob.size() + 1;
    if (at + size > read.out.size()) return Error(Code::GitFailed, "git cat-file --batch: " + read.err);
    texts[blob] = read.out.substr(at, size);
    at += size + 1;
  }
  return std::optional(std::move(texts));
}

TestHost host_of(const ProtectedPaths& paths, std::string_view path) {
  if (paths.role_of(path) == FileRole::kTest)
    return is_snapshot(path)    ? TestHost::kSnapshot
           : is_test_data(path) ? TestHost::kTestData
                                : TestHost::kTestFile;
  return paths.is_check_script(path) ? TestHost::kTestFile : TestHost::kSource;
}

bool may_hold_tests(const ProtectedPaths& paths, std::string_view path) {
  const FileRole role = paths.role_of(path);
  return role == FileRole::kTest || (role != FileRole::kGenerated && language_of(path) != Language::kData);
}

Result<std::optional<std::vector<TestFiles>>> read_tests(const Git& git, const ProtectedPaths& paths,
                                                         const std::string& commit,
                                                         const std::vector<FileVersions>& files,
                                                         std::size_t versions) {
  EZ_ASSIGN(std::optional<BlobTexts> texts, read_blob_texts(git, files));
  if (!texts) return std::optional<std::vector<TestFiles>>();
  bool doctests = false;
  if (std::ranges::any_of(*texts, [](const auto& blob) {
        return contains(blob.second, ">>> ") || contains(blob.second, "iex>") ||
               contains(blob.second, "iex(");
      })) {
    EZ_ASSIGN(doctests, runs_doctests(git, paths, commit));
  }
  std::vector<TestFiles> out(versions);
  std::size_t bytes = 0;  // one blob may stand at many paths
  for (const FileVersions& file : files) {
    const TestHost host = host_of(paths, file.path);
    // A new file of Rust is needed by the line that declares its module.
    bool only_tests = host == TestHost::kSource && (!file.blobs[0].empty() || !file.path.ends_with(".rs"));
    bool has_tests = false;
    for (std::size_t i = 0; i < versions; ++i) {
      const TestFile& read = out[i].emplace_back(file.path, (*texts)[file.blobs[i]], host, doctests);
      only_tests = only_tests && (read.text.empty() || read.outline.only_tests);
      has_tests = has_tests || read.outline.only_tests;
      bytes += read.text.size();
    }
    if (bytes > versions * kMaxTestBytes) return std::optional<std::vector<TestFiles>>();
    if (!only_tests || !has_tests) continue;
    for (TestFiles& version : out)
      version.back() = TestFile(file.path, std::move(version.back().text), TestHost::kTestFile, doctests);
  }
  return std::optional(std::move(out));
}

Result<bool> has_inline_tests(const Git& git, const ProtectedPaths& paths, const std::string& commit) {
  EZ_ASSIGN(const bool doctests, runs_doctests(git, paths, commit));
  const std::string forms =
      R"(^[[:space:]]*(#\[test\]|@Test|def test_|TEST(_F|_CASE)?\(|test ".*\{|if \(import\.meta\.vitest)";
  return commit_mentions(git, commit, forms + (doctests ? "|>>> |iex>)" : ")"), {":(exclude)*.md"});
}

}  // namespace ez::agents::checks
