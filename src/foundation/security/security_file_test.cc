#include "security/security_file.h"

#include <gtest/gtest.h>

namespace ez::security {
namespace {

std::string mistake_in_audit(std::string_view text) {
  const auto file = SecurityFile::parse(text, "s.yaml");
  if (!file.ok()) return file.error().message();
  Section audit = file->section("audit");
  (void)audit.flag("reads");
  (void)audit.duration_ms("keep");
  (void)audit.texts("names");
  for (Section& item : audit.list("items")) (void)item.number("size", 1, 9);
  for (auto& entry : audit.named("places")) (void)entry.second.need_text("url");
  const Status status = audit.done();
  return status.ok() ? "" : status.error().message();
}

TEST(SecurityFile, NamesThePlaceOfAMistake) {
  EXPECT_EQ(mistake_in_audit("audti: {}"), "s.yaml:1:1: audti: is no field here; did you mean audit?");
  EXPECT_EQ(mistake_in_audit("audit:\n  raeds: true"),
            "s.yaml:2:3: audit.raeds: is no field here; did you mean reads?");
  EXPECT_EQ(mistake_in_audit("audit:\n  reads: yes"), "s.yaml:2:10: audit.reads: must be true or false");
  EXPECT_EQ(mistake_in_audit("audit: 3"), "s.yaml:1:8: audit: must be a map");
  EXPECT_EQ(mistake_in_audit("audit:\n  items:\n  - size: 10"),
            "s.yaml:3:11: audit.items[0].size: must be a whole number from 1 to 9");
  EXPECT_EQ(mistake_in_audit("audit:\n  places:\n    a: {}"), "s.yaml:3:8: audit.places.a.url: is missing");
  for (const char* text : {"[1]", "audit: {keep: 5}", "audit: {names: [[a]]}", "audit: {items: a}",
                           "audit: {", "audit: {}\naudit: {}"})
    EXPECT_TRUE(mistake_in_audit(text).starts_with("s.yaml:")) << text;
}

TEST(SecurityFile, ReadsWhatEditorsSave) {
  for (const char* text : {"", "\xEF\xBB\xBF# nothing yet\r\n\r\n", "audit:\n"})
    EXPECT_EQ(mistake_in_audit(text), "");
  Section audit = SecurityFile::parse(
                      "\xEF\xBB\xBF"
                      "audit:\r\n  id: 007\r\n  near: a\r\n  far: /b\r\n",
                      "/etc/ez/s.yaml")
                      ->section("audit");
  EXPECT_EQ(audit.text("id"), "007");
  EXPECT_EQ(audit.path("near"), "/etc/ez/a");
  EXPECT_EQ(audit.path("far"), "/b");
  EXPECT_TRUE(audit.done().ok());
}

TEST(SecurityFile, OneThatCannotBeReadIsNotTakenForAnEmptyOne) {
  EXPECT_FALSE(
      SecurityFile::load(::testing::TempDir() + "no-such-security.yaml")->section("policy").present());
  EXPECT_EQ(SecurityFile::load(::testing::TempDir()).error().code(), Code::SecurityConfigInvalid);
}

}  // namespace
}  // namespace ez::security
