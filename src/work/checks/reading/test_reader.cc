#include "checks/reading/test_reader.h"

#include <algorithm>
#include <atomic>
#include <charconv>
#include <future>
#include <map>

#include "checks/reading/check_text.h"
#include "git/workspace/object_cache.h"
#include "languages/syntax/tree.h"

namespace ez::agents::checks {
namespace {

constexpr std::size_t kMaxTestFileBytes = 4 << 20;
constexpr std::size_t kMaxTestBytes = 64 << 20;
constexpr std::size_t kBatchLineBytes = 128;  // what git says of one object
constexpr std::size_t kMaxReaders = 4;        // threads
constexpr std::size_t kBytesPerReader = 64 << 10;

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

std::vector<TestFile> read_versions(const FileVersions& file, const BlobTexts& texts, TestHost host,
                                    bool doctests) {
  // A new file of Rust is needed by the line that declares its module.
  bool only_tests = host == TestHost::kSource && (!file.blobs[0].empty() || !file.path.ends_with(".rs"));
  bool has_tests = false;
  languages::LastParse last;
  std::vector<TestFile> out;
  for (const std::string& blob : file.blobs) {
    const auto same = static_cast<std::size_t>(std::ranges::find(file.blobs, blob) - file.blobs.begin());
    out.push_back(same < out.size() ? out[same] : TestFile(file.path, texts.at(blob), host, doctests, &last));
    only_tests = only_tests && (out.back().text.empty() || out.back().outline.only_tests);
    has_tests = has_tests || out.back().outline.only_tests;
  }
  if (only_tests && has_tests) return read_versions(file, texts, TestHost::kTestFile, doctests);
  return out;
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
    remember_blob(git, blob, texts[blob]);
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
  return role == FileRole::kTest ||
         (role != FileRole::kGenerated && (languages::is_program(path) || languages::is_prose(path)));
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
  texts->try_emplace("");
  std::size_t bytes = 0;  // one blob may stand at many paths
  for (const FileVersions& file : files) {
    for (const std::string& blob : file.blobs) bytes += texts->at(blob).size();
  }
  if (bytes > versions * kMaxTestBytes) return std::optional<std::vector<TestFiles>>();
  std::vector<TestFiles> out(versions, TestFiles(files.size()));
  std::atomic<std::size_t> next = 0;
  const auto read_files = [&] {
    for (std::size_t at = next++; at < files.size(); at = next++) {
      std::vector<TestFile> read = read_versions(files[at], *texts, host_of(paths, files[at].path), doctests);
      for (std::size_t i = 0; i < versions; ++i) out[i][at] = std::move(read[i]);
    }
  };
  std::vector<std::future<void>> helpers(std::min(bytes / kBytesPerReader, kMaxReaders - 1));
  for (std::future<void>& helper : helpers) helper = std::async(read_files);
  read_files();
  for (std::future<void>& helper : helpers) helper.get();
  return std::optional(std::move(out));
}

Result<bool> has_inline_tests(const Git& git, const ProtectedPaths& paths, const std::string& commit) {
  EZ_ASSIGN(const bool doctests, runs_doctests(git, paths, commit));
  const std::string forms =
      R"(^[[:space:]]*(#\[test\]|@Test|def test_|TEST(_F|_CASE)?\(|test ".*\{|if \(import\.meta\.vitest)";
  return commit_mentions(git, commit, forms + (doctests ? "|>>> |iex>)" : ")"), {":(exclude)*.md"});
}

bool may_have_words(const Git& git, const std::string& commit, const std::vector<std::string_view>& words) {
  GitCall call;
  call.arguments = {"grep", "-qwIF", "-f", "-", commit, "--"};
  for (const std::string_view word : words) call.input.append(word) += '\n';
  const Result<ProcessOutcome> found = git.run(call);
  return !found.ok() || found->exit_code != 1;
}

}  // namespace ez::agents::checks
