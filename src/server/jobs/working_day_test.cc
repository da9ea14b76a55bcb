// Seeded working days on real git. Every line is unique, so a twin can make each job's edits by hand: it adds
// and removes lines in sets. EZ_DAYS and EZ_FIRST_DAY choose the seeds.
#include <gmock/gmock.h>

#include <filesystem>
#include <random>
#include <set>

#include "git/workspace/git_changes.h"
#include "jobs/apply_test_support.h"
#include "jobs/continuation.h"

namespace ez::jobs {
namespace {

using Texts = std::map<std::string, std::vector<std::string>>;  // by file
using Lines = std::multiset<std::string>;
using Fate = Applied::Fate;

constexpr int kStepsOfDay = 16;
constexpr std::size_t kStepsOfUpdate = 60;  // a few more than killed_at_step() counts

Lines all_lines(const Texts& texts) {
  Lines lines;
  for (const auto& [name, text] : texts) lines.insert(text.begin(), text.end());
  return lines;
}

std::string difference(const Lines& found, const Lines& of_twin) {
  std::vector<std::string> lost, returned;
  std::ranges::set_difference(of_twin, found, std::back_inserter(lost));
  std::ranges::set_difference(found, of_twin, std::back_inserter(returned));
  return (lost.empty() ? "" : "lost " + join_texts(lost, " ")) +
         (returned.empty() ? "" : "returned " + join_texts(returned, " "));
}

std::set<std::string> only_in(const Lines& one, const Lines& other) {
  std::set<std::string> lines;
  std::ranges::set_difference(one, other, std::inserter(lines, lines.end()));
  return lines;
}

struct Edits {
  std::set<std::string> added, removed;

  [[nodiscard]] Lines made_in(Lines lines) const {
    for (const std::string& line : added) {
      if (!lines.contains(line)) lines.insert(line);
    }
    for (const std::string& line : removed) lines.erase(line);
    return lines;
  }
};

struct DayJob {
  Offer offer;
  Edits edits;                  // that the person has yet to get
  bool is_uncommitted = false;  // it began so, or was applied so
  bool is_applied = false;
  bool is_taken = false;  // a part, by hand
  std::string commit{};
  std::string first_base{};
  Edits written{};  // to the files, by its apply
};

class Day {
 public:
  explicit Day(unsigned seed) : random_(seed) {}

  void live() {
    using Step = void (Day::*)();
    constexpr Step kSteps[] = {&Day::start,     &Day::start,  &Day::start,     &Day::follow_up,
                               &Day::follow_up, &Day::apply,  &Day::apply,     &Day::commit,
                               &Day::edit,      &Day::amend,  &Day::rebase,    &Day::squash,
                               &Day::stash,     &Day::revert, &Day::take_part, &Day::worktree,
                               &Day::undo,      &Day::undo,   &Day::set_hook,  &Day::commit_on_branch,
                               &Day::contradict};
    set_hook();
    start();
    for (int i = 0; i < kStepsOfDay && !testing::Test::HasFailure(); ++i)
      (this->*kSteps[below(std::size(kSteps))])();
    for (DayJob& job : jobs_) {
      if (!job.is_applied && !testing::Test::HasFailure()) bring(job, top_);
    }
  }

  std::string story;
  std::map<std::string, int> counts;

 private:
  std::size_t below(std::size_t count) { return random_() % count; }
  DayJob& any_job() { return jobs_[below(jobs_.size())]; }
  void tell(const std::string& what, const std::string& run = "") {
    story += what + " " + run + "; ";
    ++counts[what];
  }

  Texts read_tree(const std::string& commit) const {
    Texts texts;
    for (std::string_view line : split_ended(given(git_.text({"grep", "", commit})), '\n')) {
      line.remove_prefix(commit.size() + 1);
      const std::string name(take_until(line, ':'));
      texts[name].emplace_back(line);
    }
    return texts;
  }

  static Texts read_disk(const std::string& top) {
    Texts texts;
    for (const auto& entry : std::filesystem::directory_iterator(top)) {
      if (entry.path().filename() != ".git")
        texts[entry.path().filename()] = split_ended(agents::slurp(entry.path()), '\n');
    }
    return texts;
  }

  static std::string text_of(const std::vector<std::string>& lines) {
    return lines.empty() ? "" : join_texts(lines, "\n") + "\n";
  }

  std::string write_tree(const Texts& texts) const {
    agents::GitCall tree;
    tree.arguments = {"mktree"};
    for (const auto& [name, lines] : texts) {
      agents::GitCall blob;
      blob.arguments = {"hash-object", "-w", "--stdin"};
      blob.input = text_of(lines);
      tree.input += "100644 blob " + given(git_.text(blob)) + "\t" + name + "\n";
    }
    return given(git_.text(tree));
  }

  // Ends of files are favoured, so that edits meet.
  void change(Texts& texts, Edits& edits) {
    const std::string line = "- line " + std::to_string(1000 + ++lines_);
    auto& text = below(6) == 0
                     ? texts["new" + std::to_string(lines_) + ".md"]
                     : std::next(texts.begin(), static_cast<std::ptrdiff_t>(below(texts.size())))->second;
    auto at =
        text.begin() + static_cast<std::ptrdiff_t>(below(3) == 0 ? text.size() : below(text.size() + 1));
    if (at != text.end() && below(2) == 0) {
      if (edits.added.erase(*at) == 0) edits.removed.insert(*at);
      at = text.erase(at);
    }
    text.insert(at, line);
    edits.added.insert(line);
  }

  Offer work(Texts texts, const std::string& base, const std::string& parent, Edits& edits,
             std::size_t changes, std::vector<EarlierRound> earlier = {}) {
    for (std::size_t i = 0; i < changes; ++i) change(texts, edits);
    return repository_.offer(base, given(agents::write_commit(git_, write_tree(texts), {parent}, "Work")),
                             std::move(earlier));
  }

  void start() {
    DayJob job;
    const std::string head = given(git_.commit_of("HEAD"));
    const bool with_changes = below(5) == 0;
    if (with_changes) edit();
    const std::string base = with_changes ? given(agents::commit_changes(top_, head, "")) : head;
    job.is_uncommitted = base != head;
    job.first_base = base;
    job.offer = work(read_tree(base), base, base, job.edits, 1 + below(3));
    tell(job.is_uncommitted ? "start with changes" : "start", job.offer.run);
    jobs_.push_back(std::move(job));
  }

  // Between markers, an honest agent keeps the person's lines and its own new ones. It touches no other line.
  static void resolve(Texts& texts, const BroughtWork& brought, const Edits& edits, const Texts& earlier) {
    for (auto& [name, text] : texts) {
      std::vector<std::string> kept;
      char side = ' ';
      for (const std::string& line : text) {
        if (line[0] != '-') {
          side = line[0] == '>' ? ' ' : line[0];
        } else if (side == ' ' ||
                   (side == '<' ? !edits.removed.contains(line)
                                : edits.added.contains(line) && std::ranges::count(kept, line) == 0)) {
          kept.push_back(line);
        }
      }
      text = std::move(kept);
    }
    // The person has deleted the file.
    for (const std::string& name : brought.conflicts) {
      if (texts.contains(name) || !earlier.contains(name)) continue;
      for (const std::string& line : earlier.at(name)) {
        if (edits.added.contains(line)) texts[name].push_back(line);
      }
    }
  }

  // A careless agent takes its own side.
  static void drop_persons_side(const Texts& texts, Edits& edits) {
    for (const auto& [name, text] : texts) {
      char side = ' ';
      for (const std::string& line : text) {
        if (line[0] != '-') {
          side = line[0];
        } else if (side == '<' && !edits.added.contains(line)) {
          edits.removed.insert(line);
        }
      }
    }
  }

  void continue_on(DayJob& job, const std::string& top, std::size_t changes) {
    const agents::Git there = given(agents::Git::open(top));
    const Continuation next = given(continue_job(there, job.offer.work, ""));
    // What was taken by hand and has been replaced since cannot be told from what was never taken.
    EXPECT_TRUE(job.is_taken || next.is_taken == job.is_applied) << next.is_taken;
    std::string conflict_base = next.is_taken ? "" : job.offer.work.conflict_base;
    if (next.is_taken) {
      job.edits = {};
      job.first_base = next.onto;
    }
    const BroughtWork brought = given(bring_work(there, next, next.work.tip));
    Texts texts = read_tree(brought.commit.empty() ? next.onto : brought.commit);
    if (!brought.conflicts.empty()) {
      tell("conflict");
      conflict_base = job.first_base;
      if (below(2) == 0) drop_persons_side(texts, job.edits);
      resolve(texts, brought, job.edits, read_tree(brought.original));
    }
    const Lines theirs = all_lines(read_tree(next.onto));
    EXPECT_EQ(difference(all_lines(texts), job.edits.made_in(theirs)), "");
    std::erase_if(job.edits.removed, [&](const std::string& line) { return !theirs.contains(line); });
    std::erase_if(job.edits.added, [&](const std::string& line) { return theirs.contains(line); });
    std::vector<EarlierRound> earlier;
    if (!brought.clean.empty()) {
      earlier = job.offer.work.earlier;
      earlier.insert(earlier.begin(), {job.offer.work.base, job.offer.work.head});
    }
    job.offer = work(texts, next.onto, brought.clean.empty() ? next.onto : brought.clean, job.edits, changes,
                     earlier);
    job.offer.work.conflict_base = conflict_base;
    job.is_uncommitted = next.onto != given(there.commit_of("HEAD"));
    job.is_applied = job.is_taken = false;
    job.commit.clear();
  }

  void follow_up() {
    DayJob& job = any_job();
    tell("follow-up", job.offer.run);
    continue_on(job, top_, 1);
  }

  // Sometimes kills `update` at a random step. True: it has taken effect, as the job's record shows.
  bool survives_kill(const std::string& what, const DayJob& job, const std::string& top,
                     const std::function<void()>& update) {
    if (below(2) == 0) return false;
    const agents::Git there = given(agents::Git::open(top));
    const auto record = [&] {
      return given(find_apply(there, job.offer.work.head)).value_or(ApplyRecord()).id;
    };
    const auto state = [&] {
      return std::pair(read_disk(top),
                       agents::user_shell(top, "git write-tree; git for-each-ref refs/heads"));
    };
    const std::string recorded = record();
    const auto before = state();
    if (killed_at_step(there, static_cast<int>(below(kStepsOfUpdate)), update)) tell("killed " + what);
    given(recover_checkout(there));
    if (record() != recorded) return true;
    EXPECT_EQ(state(), before);
    return false;
  }

  Applied apply_once(const DayJob& job, const Applying& applying) {
    const auto update = [&] {
      return apply_offers(applying, {job.offer}, [](const auto&, const auto&) { return Status(); });
    };
    if (!survives_kill("apply", job, applying.repository, [&] { (void)update(); })) return given(update())[0];
    const ApplyRecord record = *given(find_apply(git_, job.offer.work.head));
    if (record.planned.empty()) return {};
    return {record.commit.empty() ? Fate::kUncommitted : Fate::kCommitted, record.commit};
  }

  // After a conflict, the person is asked for exactly those of their new lines that the job removes.
  Applied apply_and_agree(const DayJob& job, const std::string& top, const Lines& present) {
    Applying applying{top};
    Applied applied = apply_once(job, applying);
    if (applied.fate == Fate::kConflicts) return applied;
    std::set<std::string> shown, dropped;
    for (const DroppedLine& line : applied.dropped) shown.insert(line.text);
    if (const std::string& base = job.offer.work.conflict_base; !base.empty())
      std::ranges::set_intersection(only_in(present, all_lines(read_tree(base))), job.edits.removed,
                                    std::inserter(dropped, dropped.end()));
    EXPECT_EQ(shown, dropped);
    if (shown.empty()) return applied;
    tell("asked to drop lines");
    applying.allows_dropped_lines = true;
    return apply_once(job, applying);
  }

  // A hook may also commit what the files have, and nothing else.
  void expect_committed(const Lines& found, const Lines& planned, const Lines& disk, bool ran_hook) {
    if (ran_hook && found != planned) tell("hook staged own work");
    for (const std::string& line : only_in(found, planned))
      EXPECT_TRUE(ran_hook && disk.count(line) == found.count(line)) << "returned " << line;
    for (const std::string& line : only_in(planned, found))
      EXPECT_TRUE(ran_hook && !disk.contains(line)) << "lost " << line;
  }

  // As a person would: what ez advises is done, and the third try has to land.
  void bring(DayJob& job, const std::string& top) {
    const auto committed = [&] {
      return all_lines(read_tree(agents::user_shell(top, "git rev-parse HEAD")));
    };
    for (int tries = 0; tries < 4; ++tries) {
      tell("apply", job.offer.run);
      const Lines head = committed(), disk = all_lines(read_disk(top));
      const Applied applied = apply_and_agree(job, top, job.is_uncommitted ? disk : head);
      const bool has_landed = applied.fate != Fate::kConflicts && applied.fate != Fate::kRefused;
      const bool commits = has_landed && !job.is_uncommitted;
      const Lines now = all_lines(read_disk(top));
      expect_committed(committed(), commits ? job.edits.made_in(head) : head, now, commits && has_hook_);
      EXPECT_EQ(difference(now, has_landed ? job.edits.made_in(disk) : disk), "");
      if (has_landed) {
        job.is_applied = true;
        job.commit = applied.commit;
        job.written = {only_in(now, disk), only_in(disk, now)};
        return;
      }
      if (applied.fate == Fate::kConflicts) {
        continue_on(job, top, 0);
      } else {
        tell("advised to commit");
        EXPECT_THAT(std::string(applied.refusal.error().hint()), testing::StartsWith("Commit"));
        agents::user_shell(top, "git add -A; git commit -qm mine");
      }
    }
    ADD_FAILURE() << "a dead end";
  }

  void apply() {
    if (DayJob& job = any_job(); !job.is_applied) bring(job, top_);
  }

  // Tried in another working tree, it still waits for this one.
  void worktree() {
    DayJob tried = any_job();
    if (tried.is_applied || tried.is_uncommitted || tried.is_taken) return;
    tell("linked worktree");
    const std::string name = "tree" + std::to_string(++lines_);
    repository_.shell("git worktree add -q ../" + name);
    bring(tried, repository_.folder / name);
  }

  // It takes from the files what the apply wrote, and nothing else.
  void undo() {
    DayJob& job = any_job();
    const bool is_immediate = !job.is_applied;
    if (is_immediate) {
      edit();
      bring(job, top_);
    }
    const Lines disk = all_lines(read_disk(top_)), head = all_lines(read_tree("HEAD"));
    if (job.written.added.empty() || job.written.made_in(disk) != disk) return;
    if (!is_immediate && (job.commit.empty() || job.written.made_in(head) != head)) return;
    const ApplyRecord record = *given(find_apply(git_, job.offer.work.head));
    const bool is_last = job.commit == given(git_.commit_of("HEAD"));
    if (below(4) == 0) repository_.shell("git update-ref -d refs/heads/" + job.offer.branch);
    const auto update = [&] { return undo_apply({top_}, record); };
    if (!survives_kill("undo", job, top_, [&] { (void)update(); })) {
      if (const Result<std::string> undone = update(); !undone.ok()) {
        tell("undo refused", job.offer.run);
        EXPECT_FALSE(is_immediate) << undone.error().message();
        EXPECT_EQ(difference(all_lines(read_disk(top_)), disk), "");
        return;
      }
    }
    tell(is_last || job.commit.empty() ? "undo" : "undo by revert", job.offer.run);
    EXPECT_EQ(
        difference(all_lines(read_disk(top_)), Edits{job.written.removed, job.written.added}.made_in(disk)),
        "");
    EXPECT_TRUE(!is_last || given(git_.commit_of("HEAD")) == record.before);
    EXPECT_EQ(given(git_.commit_of(job.offer.branch)), job.offer.work.tip);
    job.is_applied = false;
    job.commit.clear();
  }

  void set_hook() {
    constexpr const char* kHooks[] = {"", "", "git add -u", "git add .",
                                      "git diff --cached --name-only --diff-filter=d | xargs -r git add"};
    const std::string script = kHooks[below(std::size(kHooks))];
    has_hook_ = !script.empty();
    const std::string is_trusted = ++hooks_set_ % 2 == 0 ? "false" : "true";
    tell("hook", script + ", trusted: " + is_trusted);
    agents::user_shell(top_, "git config ez.trustHooks " + is_trusted);
    EXPECT_TRUE(
        agents::write_file(top_ + "/.git/hooks/pre-commit", "#!/bin/sh\n" + script + "\n", 0755).ok());
  }

  void commit_on_branch() {
    DayJob& job = any_job();
    Work& work = job.offer.work;
    if (job.is_applied || job.is_taken || given(find_apply(git_, work.head))) return;
    tell("commit on the branch", job.offer.run);
    Texts texts = read_tree(work.tip);
    change(texts, job.edits);
    work.tip = given(agents::write_commit(git_, write_tree(texts), {work.tip}, "Mine"));
    given(git_.text({"update-ref", "refs/heads/" + job.offer.branch, work.tip}));
  }

  // Replaces a line that a job replaces too.
  void contradict() {
    const DayJob& job = any_job();
    if (job.edits.removed.empty()) return;
    tell("conflicting commit", job.offer.run);
    repository_.shell("sed -i 's/^" + *job.edits.removed.begin() + "$/- line " +
                      std::to_string(1000 + ++lines_) + "/' *.md; git add -A; git commit -qm mine || true");
  }

  void edit() {
    tell("edit");
    Texts texts = read_disk(top_);
    Edits edits;
    change(texts, edits);
    for (const auto& [name, lines] : texts) agents::spill(top_ + "/" + name, text_of(lines));
    if (below(3) == 0) repository_.shell("git add -u");
  }

  void commit() {
    edit();
    tell("commit");
    repository_.shell("git add -A; git commit -qm mine");
  }

  // Takes a line out of the last commit, whoever wrote it.
  void amend() {
    tell("amend");
    repository_.shell(R"(line=$(git show --format= HEAD | sed -n 's/^+- //p' | tail -n1)
                         [ -z "$line" ] || sed -i "/^- $line$/d" *.md
                         git commit -qa --amend --allow-empty -m amended)");
  }

  void rebase() {
    tell("rebase");
    const std::string line = "- upstream " + std::to_string(++lines_);
    repository_.shell(
        "(cd ../upstream; sed -i '2i" + line +
        "' a.md; git commit -qam upstream)\n"
        "git add -A; git commit -qm mine || true; git rebase -q upstream || git rebase --abort");
  }

  void squash() {
    tell("squash");
    repository_.shell(
        "git reset -q --soft $(git merge-base HEAD upstream); git commit -q --allow-empty -m squashed");
  }

  void stash() {
    tell("stash");
    repository_.shell("git stash -qu");
    commit();
    repository_.shell("git stash pop -q || git reset -q --hard");
  }

  void revert() {
    DayJob& job = any_job();
    if (!job.is_applied) bring(job, top_);
    if (job.commit.empty()) return;
    tell("revert", job.offer.run);
    repository_.shell("git add -A; git commit -qm mine || true; git revert --no-edit " + job.commit +
                      " || git reset -q --hard");
  }

  // One file of a job, which the person has not changed themselves.
  void take_part() {
    DayJob& job = any_job();
    if (job.is_applied || job.is_uncommitted || job.is_taken) return;
    const Work& work = job.offer.work;
    const std::string took = repository_.shell(
        "git add -A; git commit -qm mine > /dev/null || true; file=$(git diff --name-only " + work.base +
        " " + work.tip + " | head -n1); if [ -n \"$file\" ] && git diff --quiet " + work.base +
        " HEAD -- $file; then git checkout " + work.tip + " -- $file; git commit -qm took; echo took; fi");
    if (took.empty()) return;
    tell("partial take", job.offer.run);
    job.is_taken = true;
    if (below(2) == 0) return bring(job, top_);
    EXPECT_TRUE(given(continue_job(git_, work, "")).is_taken);
    continue_on(job, top_, 1);
  }

  std::mt19937 random_;
  PersonsRepository repository_{"for f in a b; do seq -f \"- $f%g\" 12 > $f.md; done"};
  const std::string top_ = repository_.top;
  const std::string upstream_ = repository_.shell("git worktree add -q ../upstream");
  const agents::Git git_ = repository_.git();
  std::vector<DayJob> jobs_;
  int lines_ = 0;
  bool has_hook_ = false;
  int hooks_set_ = 0;
};

TEST(WorkingDays, NoLineIsLostOrReturnsAndEveryJobLands) {
  const auto setting = [](const char* name, unsigned usual) {
    const char* text = std::getenv(name);
    return text == nullptr ? usual : static_cast<unsigned>(std::stoul(text));
  };
  std::map<std::string, int> counts;
  const unsigned first = setting("EZ_FIRST_DAY", 1);
  for (unsigned seed = first; seed < first + setting("EZ_DAYS", 4); ++seed) {
    Day day(seed);
    EXPECT_NO_THROW(day.live());
    ASSERT_FALSE(HasFailure()) << "day " << seed << ": " << day.story;
    for (const auto& [what, count] : day.counts) counts[what] += count;
  }
  EXPECT_GT(counts["apply"], 0);
  std::cout << testing::PrintToString(counts) << "\n";
}

}  // namespace
}  // namespace ez::jobs
