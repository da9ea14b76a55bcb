#include "languages/shell/empty_check.h"

#include <gtest/gtest.h>

namespace ez::languages::shell {
namespace {

TEST(EmptyCheck, ScriptsThatCannotFail) {
  for (const char* script : {"",
                             "true",
                             ":",
                             "exit 0",
                             "/bin/true",
                             "echo ok",
                             "# later\n",
                             "echo 'a; b' > log 2>&1",
                             "ls -la",
                             "npm test || true",
                             "npm test || :",
                             "npm test || exit 0",
                             "npm test || echo failed",
                             "npm test &",
                             "npm test && echo ok || echo failed",
                             "npm test && echo ok; true",
                             "exit 0; npm test",
                             "! false",
                             "set +e; npm test; exit 0",
                             "set +o pipefail\nnpm test | tee log",
                             "(cd a && npm test) || true",
                             "{ make; make test; } || true",
                             "if npm test; then echo ok; else echo failed; fi",
                             "true || npm test",
                             "sh -c 'npm test; true'",
                             "test 1 = 1",
                             "[ -d . ]",
                             "[[ -n yes ]]",
                             "echo $(npm test)",
                             "CI=1 true",
                             "python3 -c \"print('ok')\"",
                             "node -e 'process.exit(0)'",
                             "node --version",
                             "sleep 1; pwd",
                             "trap 'exit 0' EXIT; npm test",
                             "for f in a b; do node $f || true; done",
                             "npm test ||\n  true",
                             "cat <<END\nnpm test\nEND\n",
                             "timeout 5 true",
                             "echo ${{ inputs.repo }}",
                             "find . -name '*.js'"})
    EXPECT_TRUE(cannot_fail(script)) << script;
}

TEST(EmptyCheck, ScriptsThatCanFail) {
  for (const char* script : {"npm test",
                             "npm test; true",
                             "npm test\necho ok\nexit 0",
                             "npm test && echo ok",
                             "npm test | tee log",
                             "make clean || true\nmake test",
                             "npm test || exit 1",
                             "npm test || exit",
                             "! grep -r eval src",
                             "npm test || { echo failed; exit 1; }",
                             "test -s a.js",
                             "[ \"$(./a)\" = 42 ]",
                             "[[ -f a && -f b ]]",
                             "if ! npm test; then exit 1; fi",
                             "if [ -f a ]; then npm test; fi",
                             "out=$(./a)",
                             "ls dist/a.js",
                             "set +e; npm test; status=$?; exit $status",
                             "set +e\nnpm test",
                             "sh -c 'npm test'",
                             "./a --version",
                             "python3 -c 'import app'",
                             "node -e \"require('./a')\"",
                             "for f in a b; do node $f; done",
                             "cat a",
                             "./serve &\nsleep 1\ncurl -f localhost",
                             "f() { npm test; }; f",
                             "case $a in b) exit 1;; esac",
                             "git diff --exit-code",
                             "python3 - <<END\nimport app\nEND\n",
                             "echo a | ./a",
                             "(( $(./a) > 1 ))",
                             "fi",
                             "trap 'kill $pid' EXIT; npm test",
                             "wc -l < a",
                             "test -s ${{ item }}",
                             "false"})
    EXPECT_FALSE(cannot_fail(script)) << script;
  std::string deep;
  for (int i = 0; i < 10'000; ++i) deep += "( ";
  EXPECT_FALSE(cannot_fail(deep));
}

}  // namespace
}  // namespace ez::languages::shell
