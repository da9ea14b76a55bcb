#include "cli/review_screen.h"

#include <unistd.h>

#include <sstream>

#include "cli/commands/commands.h"
#include "cli/full_screen.h"
#include "cli/keyboard.h"
#include "cli/repository.h"
#include "cli/review_decision.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::chrono::seconds kReviewIdleTime{1};

// Where the server cannot tell, the whole change is shown.
void load_review_news(Api& api, const std::string& last_head, ReviewContent& review) {
  if (last_head.empty() || last_head == review.head) return;
  const auto view = api.get(run_target(review.run, "/review?since=" + encode(last_head)));
  if (!view.ok() || view->string_or("since", "").empty()) return;
  if (auto files = read_review(*view).files; !files.empty()) review.news = std::move(files);
}

// False: the job stands as it is shown.
bool follow_job(Api& api, ReviewContent& review) {
  if (!review.job.is_open()) return false;
  const JobRow job = job_row_of(api, review.run);
  const bool has_just_ended = job.run == review.run && !job.offers("cancel") && !is_over(review.state);
  if (!has_just_ended && job.status == review.job.status && job.note == review.job.note) return false;
  Result<ReviewContent> now = load_review(api, review.run);
  if (now.ok()) review = std::move(*now);
  return now.ok();
}

// `fixed`: the finding that is chosen with kFix.
Result<ReviewChoice> browse_review(Api& api, ReviewContent& review, ReviewMarks& marks,
                                   const std::function<Status()>& dismiss, const verdict::Finding*& fixed) {
  StopSignals signals;
  EZ_ASSIGN(const std::unique_ptr<FullScreen> screen, FullScreen::enter());
  discard_typed_input();
  ReviewBrowser browser(review, marks, FullScreen::limits());
  while (true) {
    browser.resize(FullScreen::limits());
    screen->draw(browser.draw());
    const auto keys = screen->wait_for_keys(signals, kReviewIdleTime);
    if (!keys) return ReviewChoice::kInterrupted;
    if (keys->empty() && browser.takes_news() && follow_job(api, review)) {
      marks.dismissed = review.dismissed;
      browser.lay_out();
    }
    const auto choice = browser.press(*keys);
    if (marks.dismissed != review.dismissed) {
      EZ_TRY(dismiss());
      browser.lay_out();
    }
    fixed = browser.finding();
    if (choice) return *choice;
  }
}

}  // namespace

Result<ReviewContent> load_review(Api& api, const std::string& run) {
  EZ_ASSIGN(const Value view, api.get(run_target(run, "/review")));
  ReviewContent review = read_review(view);
  if (apply_command().run == nullptr) {
    for (const char* action : {"apply", "undo"}) std::erase(review.actions, action);
  }
  review.load_patch = [&api, run](const std::string& path) -> std::optional<std::string> {
    const auto alone = api.get(run_target(run, "/review?path=" + encode(path)));
    const auto files = alone.ok() ? read_review(*alone).files : std::vector<ReviewFile>();
    return files.empty() ? std::nullopt : files[0].patch;
  };
  return review;
}

Result<int> show_review(Session& session, const Arguments& arguments, const std::string& run,
                        const std::function<void(const JobWish&)>& to_list) {
  Session reader(session.ports, session.out, session.err, WhenIdle::kRead);
  EZ_ASSIGN(const auto api, reader.connect(arguments));
  EZ_ASSIGN(ReviewContent review, load_review(*api, run));
  EZ_ASSIGN(const Value summary, api->get(run_target(run, "?tasks=false")));
  const std::string folder(summary.string_or("repository", ""));
  // Only a running server knows its forges.
  if (reader.reads_data() && review.kind != "review" && review.offers("apply") &&
      (!folder.starts_with('/') || !remote_addresses(folder).empty()))
    review.actions.emplace_back("pull_request");
  if (arguments.has("plain") || !is_live_terminal() || ::isatty(STDIN_FILENO) != 1 ||
      (review.files.empty() && !to_list)) {
    session.out << review_text(review);
    return kExitOk;
  }
  if (folder.starts_with('/') && folder != repository_of("."))
    review.brief.insert(review.brief.begin(), "In " + folder + ".");
  EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
  // Each review of a person's own change is a new run, on the same base.
  const std::string key = folder + " " + (review.kind == "review" ? review.base : run);
  std::optional<ReviewMarks> kept = load_review_marks(data, key);
  if (!kept)
    kept = load_review_marks(data, folder + " " + std::string(summary.string_or("resumed_from", "")));
  ReviewMarks marks = kept.value_or(ReviewMarks());
  load_review_news(*api, std::exchange(marks.head, review.head), review);
  const auto save = [&, opened = marks.comments] {
    // Another screen may have sent them meanwhile.
    ReviewMarks now = marks;
    const ReviewMarks stored = load_review_marks(data, key).value_or(marks);
    for (const auto& [place, comment] : opened) {
      if (!stored.comments.contains(place) && now.comments.contains(place) &&
          now.comments[place].text == comment.text)
        now.comments.erase(place);
    }
    if (const Status saved = save_review_marks(data, key, now); !saved.ok())
      session.err << "note: your marks and comments are not kept: " << printable(saved.error().message())
                  << "\n";
  };
  session.out.flush();
  marks.dismissed = review.dismissed;
  const verdict::Finding* fixed = nullptr;
  std::ostringstream dismissals;
  Session writer(session.ports, dismissals, dismissals);
  const auto dismiss = [&]() -> Status {
    for (const verdict::Finding& finding : review.findings) {
      if (const bool is = marks.dismissed.contains(finding.key); is != review.dismissed.contains(finding.key))
        EZ_TRY(dismiss_finding(writer, arguments, review, finding, is));
    }
    review.dismissed = marks.dismissed;
    if (const auto now = load_review(*api, run); now.ok()) review.heading = now->heading;
    return {};
  };
  EZ_ASSIGN(const ReviewChoice choice, browse_review(*api, review, marks, dismiss, fixed));
  save();
  if (choice != ReviewChoice::kInterrupted)
    session.out << review_title(review) << "\n" << dismissals.str() << std::flush;
  if (choice == ReviewChoice::kInterrupted) return kExitInterrupted;
  if (choice == ReviewChoice::kFix) return fix_finding(session, arguments, review, *fixed);
  if (choice == ReviewChoice::kLeave) {
    for (std::size_t i = 0; i < review.findings.size(); ++i) {
      if (!review.dismissed.contains(review.findings[i].key))
        session.out << finding_row(review, i).text << "\n";
    }
    if (!marks.comments.empty())
      session.out << "Your comments are kept, and not sent yet. `r` on that screen sends them.\n";
    return kExitOk;
  }
  if (to_list &&
      (choice == ReviewChoice::kUndo || (choice == ReviewChoice::kApply && review.job.offers("apply") &&
                                         review.verdict.outcome != verdict::Outcome::kNotChecked))) {
    EZ_ASSIGN(const auto now, reader.connect(arguments));
    EZ_TRY(demand_same_work(*now, review));
    to_list({choice == ReviewChoice::kUndo ? JobWish::Kind::kUndo : JobWish::Kind::kApply, review.job});
    return kExitOk;
  }
  Result<int> status = carry_out_review(session, arguments, review, choice, marks);
  if (choice == ReviewChoice::kSendBack) save();
  return status;
}

}  // namespace ez::cli
