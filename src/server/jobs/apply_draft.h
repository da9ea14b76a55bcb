// Work that a person tries in their files while its checks go on (ADR 308). Errors: GIT_FAILED, IO_FAILED.
#pragma once

#include <set>

#include "jobs/apply.h"
#include "jobs/checkout_update.h"

namespace ez::jobs {

// Its head is a commit of its own on `base`, so its record makes no run count as applied.
[[nodiscard]] Result<Work> draft_work(const agents::Git& git, const std::string& run, const std::string& base,
                                      const std::string& snapshot);
// The head of the draft that the offer replaces in this working tree; empty: none.
[[nodiscard]] Result<std::string> find_draft(const agents::Git& git, const Offer& offer);
// The files in which the person's working tree has the draft, and their last commit has not.
[[nodiscard]] Result<std::set<std::string>> uncommitted_draft_files(const agents::Git& git,
                                                                    const std::string& draft);
// Before the job's name, in the following refusal.
inline constexpr std::string_view kDraftInTheWay = "the draft of ";
// WRONG_STATE where the offer changes such a file of another job's draft, which could then not be taken out.
[[nodiscard]] Status refuse_other_drafts(const agents::Git& git, const Offer& offer);
// `base` with the part of the draft that the commit `head` has, or the snapshot `files` on top of it.
[[nodiscard]] Result<std::string> with_held_draft(const agents::Git& git, const std::string& base,
                                                  const std::string& draft, const std::string& head,
                                                  const std::string& files);
// A file in which the person has edited the draft keeps all of it, so that an apply can replace it again.
[[nodiscard]] Result<std::string> without_draft(const agents::Git& git, const std::string& files,
                                                const TreeChange& draft);
// Makes the update start from what the person's files have of the draft.
[[nodiscard]] Status replace_draft(const agents::Git& git, const std::string& draft, CheckoutUpdate& update);

}  // namespace ez::jobs
