#include "workplace/environment/own_change.h"

#include <unistd.h>

#include <algorithm>

#include "base/ascii.h"
#include "base/name_list.h"
#include "base/re2_text.h"
#include "base/sha256.h"
#include "base/split.h"
#include "environments/key.h"
#include "git/workspace/git_changes.h"
#include "git/workspace/workspace_parts.h"
#include "languages/ecosystem.h"
#include "languages/text.h"
#include "sandbox/files.h"
#include "sandbox/private_paths.h"
#include "sandbox/tool_files.h"
#include "sandbox/tool_versions.h"
#include "workplace/checkout/lender.h"
#include "workplace/checkout/private_values.h"
#include "workplace/environment/environments.h"

namespace ez::agents {
namespace {

constexpr std::size_t kMaxOtherPrograms = 128;  // each may cost a mount
constexpr std::size_t kMaxExtraFiles = 5'000;
constexpr std::size_t kMaxExtraBytes = 64 << 20;
constexpr std::size_t kMaxMaskedExtraBytes = 32 << 10;

// Packages, caches, marked build folders and settings have their own rules.
bool is_no_extra(const std::filesystem::path& path) {
  static const auto installed = languages::list_of_all(&languages::Ecosystem::installed);
  static const auto caches = languages::list_of_all(&languages::Ecosystem::caches);
  const std::string name = path.filename();
  const auto is_marked = [&](std::string_view mark) { return languages::is_present(path / mark); };
  return name.starts_with('.') || languages::fits_any(installed, name) || languages::fits_any(caches, name) ||
         std::ranges::any_of(languages::words_of("pyvenv.cfg CMakeCache.txt CACHEDIR.TAG .git", " "),
                             is_marked);
}

void add_ignored_files(const Git& git, const std::string& top, const std::string& data, LentExtras& out) {
  GitCall call;
  call.arguments = {"ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"};
  call.git_dir = git.own_dir();
  call.work_tree = top;
  call.as_owner = true;
  const Result<std::string> listing = git.text(call);
  const std::vector<PrivateView::Cover> covers = PrivatePaths(data, {}, {top}).look().covers_in(top);
  const auto is_left_out = [&](const std::string& path) {
    for (std::filesystem::path at = path; !at.empty(); at = at.parent_path()) {
      if (is_no_extra(top / at) ||
          std::ranges::count(covers, "/" + at.string(), &PrivateView::Cover::below) > 0)
        return true;
    }
    return false;
  };
  std::vector<std::string> entries = split_ended(listing.ok() ? *listing : "", '\0');
  std::ranges::stable_partition(entries, [](const std::string& entry) { return !entry.ends_with('/'); });
  std::size_t room = kMaxExtraBytes;
  for (const std::string& entry : entries) {
    const std::string path = entry.substr(0, entry.find_last_not_of('/') + 1);
    if (is_left_out(path)) continue;
    const std::vector<std::string> files = languages::files_below(top, path);
    const std::size_t before = out.files.size();
    if (before + files.size() > kMaxExtraFiles) continue;
    for (const std::string& file : files) {
      if (is_left_out(file)) continue;
      Result<std::string> bytes = read_file(top + "/" + file, room);
      if (!bytes.ok()) continue;
      room -= bytes->size();
      out.files.push_back({file, std::move(*bytes), is_program_file(top + "/" + file)});
    }
    if (out.files.size() > before) out.names.push_back(entry);
  }
}

// Those that the tree or the failure names, and those that lead into the checkout.
void add_named_variables(const Git& git, const std::string& top, const std::string& commit,
                         std::string_view output, LentExtras& out) {
  static const RE2 kOfSandbox(
      R"(\w?|(?:EZ|GIT|SSH|XDG|LC)_\w*|(?i:\w*_proxy))"
      R"(|HOME|PATH|(?:OLD)?PWD|USER|LOGNAME|LANG|SHELL|SHLVL|TERM|TMPDIR|VIRTUAL_ENV|.*\W.*)");
  languages::NamedTexts all;
  GitCall call;
  call.arguments = {"grep", "-IFwoh", "-f", "-", commit, "--"};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    std::string_view value = *entry;
    const std::string name(take_until(value, '='));
    if (value.empty() || RE2::FullMatch(name, kOfSandbox) || secrets_of_process()->has_variable(name))
      continue;
    all.emplace_back(name, value);
    call.input += name + "\n";
  }
  if (all.empty()) return;
  const Result<ProcessOutcome> found = git.run(call);
  const std::string named = "\n" + (found.ok() ? found->out : "");
  std::ranges::sort(all);
  for (const auto& [name, value] : all) {
    if (!languages::contains(named, "\n" + name + "\n") &&
        !languages::has_match(output, "\\b" + name + "\\b") && !languages::contains(value, top) &&
        !(name.ends_with("PATH") && !value.starts_with('/')))
      continue;
    out.variables.emplace_back(name, value);
    out.names.push_back("$" + name);
  }
}

bool is_commit_of_head(const Git& git, const std::string& commit) {
  const Result<std::string> head = git.commit_of("HEAD");
  if (!head.ok() || *head == commit) return head.ok();
  const Result<bool> is_older = git.is_ancestor(commit, *head);
  return is_older.ok() && *is_older;
}

// Anyone can give a commit the marks of a snapshot, but it then arrives by a fetch, or on a branch.
bool is_of_working_tree(const Git& git, const std::string& commit) {
  if (const Result<bool> marked = is_snapshot(git, commit); !marked.ok() || !*marked) return false;
  const Result<std::string> parent = git.commit_of(commit + "^");
  const Result<std::string> unnamed = git.text(
      {"rev-list", "-1", commit, "--not", "--exclude=ez/*", "--branches", "--remotes", "--tags", "--"});
  return unnamed.ok() && !unnamed->empty() && parent.ok() && is_commit_of_head(git, *parent) &&
         !languages::contains(languages::text_of_file(git.own_dir() + "/FETCH_HEAD"), commit);
}

bool has_other_author(const Git& git, const std::string& base, const std::string& commit) {
  for (const char* name : {"/MERGE_HEAD", "/SQUASH_MSG", "/CHERRY_PICK_HEAD"}) {
    if (languages::is_present(git.own_dir() + name)) return true;
  }
  GitCall call;
  call.arguments = {"config", "user.email"};
  call.git_dir = git.own_dir();
  call.as_owner = true;
  const Result<std::string> person = git.text(call);
  // A person may commit under another address. The reflog tells what `git commit` has made in this clone.
  call.as_owner = false;
  call.arguments = {"log", "-g", "-1000", "--format=%H", "--grep-reflog=^commit: ", "HEAD", "--"};
  const Result<std::string> made_here = git.text(call);
  const Result<std::string> authors =
      git.text({"log", "--format=%H <%ae>", is_commit_of_head(git, commit) ? commit : commit + "^@",
                "^" + base, "--"});
  return !authors.ok() ||
         std::ranges::any_of(languages::words_of(*authors, "\n"), [&](std::string_view author) {
           if (made_here.ok() && languages::contains(*made_here, author.substr(0, author.find(' '))))
             return false;
           return !person.ok() || !contains_ignoring_case(author, "<" + *person + ">");
         });
}

}  // namespace

bool reviews_human_work(const protocol::WorkItem& item, const Git& git, const std::string& base,
                        const std::string& commit) {
  const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
  if (review == nullptr || review->of_stranger || !review->list_command.empty() ||
      item.conversation.find("follow_up") != nullptr)
    return false;
  const Result<std::string> of_agent =
      git.text({"rev-list", "-1", "--grep=^Ez-Run: ", "--grep=^Ez-Task: ", "--grep=^Ez-Turn: ", commit,
                "^" + base, "--"});
  return of_agent.ok() && of_agent->empty();
}

bool is_written_by_person(const protocol::WorkItem& item, const Git& git, const std::string& base) {
  const auto* review = std::get_if<protocol::ReviewTask>(&item.task_kind);
  return review != nullptr && is_object_id(review->commit) &&
         reviews_human_work(item, git, base, review->commit) &&
         (is_of_working_tree(git, review->commit) || is_commit_of_head(git, review->commit));
}

std::shared_ptr<const ToolView> with_other_programs(const ToolChains& tools, const ToolView& view,
                                                    const std::string& top) {
  auto more = std::make_shared<ToolView>(view);
  std::size_t count = 0;
  for (const std::filesystem::path& folder : folders_of_path()) {
    const std::filesystem::path real = real_path_of(folder);
    if (real.empty() || real.filename() == "sbin" ||
        languages::contains(":" + view.path + ":", ":" + real.string() + ":"))
      continue;
    for (const std::filesystem::path& program : entries_of_folder(folder)) {
      const std::string name = program.filename();
      // One in the checkout was built from other sources than the tree's.
      if (count == kMaxOtherPrograms || name == "ez" || view.programs.contains(name) ||
          !find_program(name, view.path).empty() || languages::lies_within(real_path_of(program), top) ||
          tools.find(name) != program)
        continue;
      ++count;
      show_tool_files(program, *more);
      more->links[std::string(kOtherPrograms) + "/" + name] = real_path_of(program);
      more->stamp += name + " " + environments::file_stamp(program) + "\n";
    }
  }
  return count == 0 ? nullptr : more;
}

Status LentExtras::write_into(const std::string& tree) const {
  for (const File& file : files) {
    const std::filesystem::path to = tree + "/" + file.path;
    if (!passes_link(tree, file.path) && !languages::is_present(to) && make_folders(to.parent_path()).ok())
      EZ_TRY(write_file(to, file.bytes, file.is_program ? 0755 : 0644));
  }
  return {};
}

std::shared_ptr<const LentExtras> find_extras(const Job& job, const Git& git, const std::string& base,
                                              std::string_view output) {
  if (job.host.environments == nullptr || !is_written_by_person(job.item, git, base)) return nullptr;
  const std::string& data = job.host.environments->person_data();
  const std::optional<OwnCheckout> own = checkout_for(job.item, git, data, {});
  if (!own) return nullptr;
  const Lender lender(*own);
  const Recipient recipient = is_offline(job.item) ? Recipient::kOwnChange : Recipient::kOwnWork;
  const Admission any = lender.extra({}, recipient);
  if (!any.is_lent() && any.outcome != Admitted::kUnasked) return nullptr;
  const std::string& commit = std::get<protocol::ReviewTask>(job.item.task_kind).commit;
  if (has_other_author(git, base, commit)) return nullptr;
  auto extras = std::make_shared<LentExtras>();
  add_named_variables(git, own->top, commit, output, *extras);
  add_ignored_files(git, own->top, data, *extras);
  if (extras->names.empty()) return nullptr;
  if (!any.is_lent()) {
    job.host.setup->add_trouble(
        TroubleKind::kOffer,
        line_safe("the tests ran without your " + name_list(extras->names)) +
            "; `ez env allow extras` lends such files and variables when tests fail on both trees");
    return nullptr;
  }
  std::vector<project::DotenvEntry> values;
  for (auto& [name, value] : extras->variables) {
    value = lender.extra(value, recipient).text;
    extras->stamp += name + " " + sha256_hex(value) + "\n";
    if (!value.starts_with(own->top)) values.push_back({name, "", "'", value});
  }
  std::size_t masked_bytes = 0;
  for (LentExtras::File& file : extras->files) {
    file.bytes = lender.extra(file.bytes, recipient).text;
    extras->stamp += file.path + " " + sha256_hex(file.bytes) + "\n";
    for (project::DotenvEntry& entry : possible_secrets_in(file.path, file.bytes)) {
      masked_bytes += entry.value.size();
      if (masked_bytes <= kMaxMaskedExtraBytes) values.push_back(std::move(entry));
    }
  }
  if (masked_bytes > kMaxMaskedExtraBytes)
    job.log.note("your ignored files have more possible secrets than can be masked");
  for (const ClassifiedSetting& one : classify_settings(values, git, commit))
    extras->secrets.insert(extras->secrets.end(), one.masked.begin(), one.masked.end());
  return extras;
}

}  // namespace ez::agents
