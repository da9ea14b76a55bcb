#include "teamwork/publishing/dismissals.h"

#include "base/ascii.h"
#include "teamwork/publishing/feedback.h"
#include "teamwork/publishing/head_checks.h"
#include "teamwork/reviews/report.h"

namespace ez::teamwork {
namespace {

constexpr std::size_t kDismissedDigits = 12;  // too many to make another commit with the same

// Empty: nobody has.
Result<std::string> who_dismissed(const core::Run& run, const Proposal& proposal) {
  forge::Project& project = *proposal.target->project;
  EZ_ASSIGN(const auto comments, project.request_comments(proposal.request.number));
  for (const forge::Comment& comment : comments) {
    if (is_written_by_ez(comment) || !strip(comment.text).starts_with(dismissal_of(proposal.tip))) continue;
    const Result<bool> trusted =
        forge::is_trusted(project, comment.author, texts_at(run.definition().publish, "allow"));
    if (!trusted.ok() && trusted.error().retry()) return trusted.error();
    if (trusted.ok() && *trusted) return comment.author.login;
  }
  return std::string();
}

}  // namespace

std::string dismissal_of(const std::string& commit) {
  return std::string(kDismissCommand) + " " + commit.substr(0, kDismissedDigits);
}

Status take_dismissals(const Ports& ports, const Publication& publication) {
  for (const Proposal& proposal : publication.proposals()) {
    for (forge::CommitStatus status : proposal.checks.all) {
      if (!status.failed || !awaits_decision(ports, publication.run(), status)) continue;
      EZ_ASSIGN(const std::string person, who_dismissed(publication.run(), proposal));
      if (person.empty()) break;
      status.failed = false;
      status.description = "Its findings were accepted by " + person;
      EZ_TRY(proposal.target->status_project().set_request_status(proposal.status_request(), proposal.tip,
                                                                  status));
    }
  }
  return {};
}

}  // namespace ez::teamwork
