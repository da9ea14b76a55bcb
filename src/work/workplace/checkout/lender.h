// Offers what a person's checkout and home folder have to admit() (sandbox/admission.h), and shapes what was
// admitted for an environment's plan.
//
// Threads: one at a time.
#pragma once

#include "languages/installed/finished_work.h"
#include "sandbox/admission.h"
#include "workplace/checkout/borrowing.h"

namespace ez::agents {

class Lender {
 public:
  explicit Lender(OwnCheckout own);

  [[nodiscard]] RegistryAccess registries();
  // `base`: the commit with which the run began.
  [[nodiscard]] LentSettings settings(const Git& git, const std::string& base);
  // Of the kinds that `ez env deny packages` turns off.
  [[nodiscard]] bool lends(LentKind kind, Recipient if_own = Recipient::kOwnWork) const;
  // Those files of package or build folders that are not admitted whole.
  [[nodiscard]] Substitutes substitutes(const languages::Paths& files) const;
  [[nodiscard]] Admission extra(std::string_view text, Recipient if_own) const;
  // Completes `hidden`, `moved` and `stamp`.
  [[nodiscard]] BorrowedPackages packages(BorrowedPackages found);
  // Copies from the person's caches that are not `mounted` into that home folder. An installer fetches what
  // is left out.
  void copy_downloads(const std::string& home, const languages::FinishedWork& mounted) const;

  // For people: what was taken out of the material so far.
  [[nodiscard]] const std::vector<std::string>& withheld() const { return withheld_; }

 private:
  [[nodiscard]] Recipient recipient(Recipient if_own = Recipient::kOwnWork) const;
  // `place` names it for people.
  [[nodiscard]] std::string admitted_text(const Offer& offer, const std::string& place,
                                          Recipient if_own = Recipient::kOwnWork);
  [[nodiscard]] std::string with_aliases(std::string text) const;
  void note_secret_in(const std::string& place);
  void admit_folder(languages::PackageFolder& folder, BorrowedPackages& out);

  const OwnCheckout own_;
  const languages::OwnRegistries registries_;
  KnownSecrets secrets_;                            // with the logins of registries_
  std::map<std::string, std::string> path_tokens_;  // as in environments::RegistryRules
  std::vector<std::string> withheld_;
};

}  // namespace ez::agents
