#include "sandbox/admission.h"

#include <gtest/gtest.h>

#include "base/base64.h"

namespace ez::agents {
namespace {

TEST(Admission, DependsOnWhoseCodeRunsAndOnConsent) {
  using enum LentKind;
  using enum Recipient;
  const auto outcome = [](LentKind kind, Recipient recipient, std::optional<bool> consent) {
    const Admission admitted = admit({kind, "text", consent}, recipient, {});
    EXPECT_EQ(admitted.text, admitted.is_lent() ? "text" : "");
    return admitted.outcome;
  };
  for (const LentKind kind : {kInternalAddress, kPackages, kLogin, kPlainSetting, kPrivateSetting}) {
    EXPECT_EQ(outcome(kind, kStranger, true), Admitted::kNotForRecipient);
    EXPECT_EQ(outcome(kind, kClosedCheck, false), Admitted::kDenied);
    EXPECT_EQ(outcome(kind, kClosedCheck, true), Admitted::kWhole);
  }
  for (const LentKind kind : {kLogin, kPlainSetting, kPrivateSetting})
    EXPECT_EQ(outcome(kind, kClosedCheck, {}), Admitted::kUnasked);
  EXPECT_EQ(outcome(kPrivateSetting, kOwnWork, true), Admitted::kNotForRecipient);
  EXPECT_EQ(outcome(kBuildOutput, kOwnWork, true), Admitted::kNotForRecipient);
  for (const LentKind kind : {kUnnamedTool, kExtra}) {
    EXPECT_EQ(outcome(kind, kClosedCheck, true), Admitted::kNotForRecipient);
    EXPECT_EQ(outcome(kind, kOwnChange, true), Admitted::kWhole);
  }
  EXPECT_EQ(outcome(kExtra, kOwnChange, {}), Admitted::kUnasked);
  EXPECT_EQ(outcome(kPackages, kOwnWork, {}), Admitted::kWhole);
  EXPECT_EQ(outcome(kTool, kStranger, {}), Admitted::kWhole);
}

TEST(Admission, NoConsentLendsAKnownSecret) {
  KnownSecrets secrets;
  secrets.add_login("Authorization: Basic " + to_base64("ada:made-up/password"));
  secrets.add_variable("SHOP_API_KEY");
  const auto lent = [&](const Offer& offer) { return admit(offer, Recipient::kClosedCheck, secrets).text; };
  EXPECT_EQ(lent({LentKind::kPrivateSetting, "ada made-up%2Fpassword", true}), "ada not-lent-by-ez");
  EXPECT_EQ(lent({LentKind::kPrivateSetting, "any", true, "SHOP_API_KEY"}), kNotLent);
  EXPECT_EQ(lent({LentKind::kRegistrySettings, "https://ada:p@ss@files.test/@shop"}),
            "https://files.test/@shop");
}

TEST(KnownSecrets, FingerprintsFindKeysWithoutHoldingThem) {
  KnownSecrets server, worker;
  for (const char* key : {"made-up-key-1", "made-up-key-1-longer", "key-1-overlapping", "ollama"})
    server.add(key);
  EXPECT_EQ(server.fingerprints().find("made-up"), std::string::npos);
  worker.add_fingerprints("damaged,1:0:,99999:20:x," + server.fingerprints());
  EXPECT_EQ(worker.replaced_in("made-up-key-1-longer made-up-key-2 ollama xmade-up-key-1", "*"),
            "* made-up-key-2 ollama x*");
  EXPECT_EQ(worker.replaced_in("made-up-key-1-overlapping.", "*"), "*.");
  EXPECT_EQ(worker.replaced_in("", "*"), "");
}

}  // namespace
}  // namespace ez::agents
