#include "languages/shell/ignored_failure.h"

#include <gtest/gtest.h>

namespace ez::languages::shell {
namespace {

TEST(IgnoredFailure, AssertionsWithoutEffectAreFound) {
  EXPECT_EQ(ignored_failure("a\n! sh login.sh 'wrong' > out\nb"), "! sh login.sh wrong");
  for (const char* script :
       {"! a; b", "a | grep x && echo fine\nb", "a &&\n  b\nc", "[[ -f a ]] && grep x a\nb", "cd x && ! a\nb",
        "for x in 1 2; do ! a $x; done", "f() {\n ! a\n b\n}\nf", "if a; then ! b; else c; fi\nd", "(! a; b)",
        "ok() { echo ok; }\na && ok\nb", "a && { echo fine; }\nb", "! [[ a || b ]]\nc", "a && X=1 b\nc"})
    EXPECT_NE(ignored_failure(script), "") << script;
}

TEST(IgnoredFailure, ConditionsAndLastCommandsAreLeftAlone) {
  for (const char* script : {"",
                             "a\n! b\n\n# end\n",
                             "a\nb && c",
                             "! a || exit 1\nb",
                             "a && b ||\n { echo no; exit 1; }\nc",
                             "if ! a; then exit 1; fi\nb",
                             "if a && b\nthen c; elif d && e; then f; fi\ng",
                             "while ! a; do b; done\nc",
                             "a && exit 1\nb",
                             "a && { echo bad; exit 1; }\nb",
                             "fail() { echo $1; exit 1; }\na && fail x\nb",
                             "for i in 1 2; do a && break; done\nb",
                             "a && bad=1\ntest -z $bad",
                             "cd x && make\nb",
                             "[[ a && ! b ]]\nc",
                             "test ! -e a\nfind . ! -name x\nb",
                             "f() { ! a; }\nf\nb",
                             "(a && b)\nc",
                             "a && b\ntest $? = 0",
                             "node <<'E'\n! a\na && b\nE\nc",
                             "echo '! a && b'\nc",
                             "if a; then ! b; else ! c; fi",
                             "a && b &\nc",
                             "[ -f env ] && . ./env\nb",
                             "x=$(a && b)\nc",
                             "[[ a &&\n ! b ]]\nc",
                             "a &&",
                             "{ ( [["})
    EXPECT_EQ(ignored_failure(script), "") << script;
}

TEST(IgnoredFailure, OnlyCodeDemandsAFailure) {
  for (const char* script :
       {"! t", "a && ! t", "t && exit 1", "if t; then exit 1; fi", "t || s=$?", "sh -c 'a; ! t'"})
    EXPECT_TRUE(expects_failure(script)) << script;
  for (const char* script :
       {"t || true", "t || exit 1", "t # $?", "echo '; ! a'; t", "a <<'E'\n! b\nE\nt", "t '"})
    EXPECT_FALSE(expects_failure(script)) << script;
}

}  // namespace
}  // namespace ez::languages::shell
