#include "sandbox/second_sandbox.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sandbox/test_support.h"

namespace ez::agents {
namespace {

// The program is a shell: what it does by itself stays with it, and what it starts does not.
class SecondSandboxTest : public testing::Test {
 protected:
  void SetUp() override {
    EZ_NEED_CHILDREN_WITHOUT_THREADS();
    EZ_NEED_SANDBOX();
    spill(dir_ / "own/once", "secret\n");
    ASSERT_TRUE(make_folders(dir_ / "work").ok());
    commands_.mounts = {{dir_ / "work", "/workspace", true}};
    commands_.directory = "/workspace";
    commands_.environment = {{"PATH", "/usr/bin:/bin"}, {"PROXY", "of commands"}};
  }

  std::string run(const std::string& script) {
    SandboxSpec program = commands_;
    program.argv = {"/bin/bash", "-c", script, "mark-4711"};
    program.environment.insert(program.environment.end(), {{"PROXY", "of the program"}, {"OWN", "1"}});
    program.timeout = std::chrono::minutes(1);
    commands_.argv = second_sandbox_command(commands_, program);
    const auto second = SecondSandbox::start(sandbox_, commands_, program, dir_ / "own", "mark-4711").value();
    program.watch = [&] { return second->check(); };
    std::string printed;
    stopped_ =
        sandbox_.run(program, [&](std::string_view bytes) { printed += bytes; }).value().process.stopped;
    if (const Status ended = second->end(); !ended.ok()) stopped_ = ended.error();
    return printed;
  }

  const TempDir dir_;
  const Sandbox sandbox_;
  SandboxSpec commands_;
  std::optional<Error> stopped_;
};

TEST_F(SecondSandboxTest, OnlyTheProgramReadsTheSecretAndOnlyOnce) {
  EXPECT_EQ(run("cat /proc/self/fd/100 /proc/*/fd/100 /ez/own/once /ez/own/socket 2> /dev/null; "
                "read -u 100 first; read again < /proc/self/fd/100; echo \"[$first][$again]\""),
            "[secret][]\n");
}

TEST_F(SecondSandboxTest, ACommandHasItsOwnProcessesAndNetwork) {
  EXPECT_EQ(run("for kind in pid net mnt; do "
                "  exec 7< /proc/self/ns/$kind; [ /proc/self/fd/7 -ef /proc/self/ns/$kind ] && "
                "  sh -c \"[ /proc/self/fd/7 -ef /proc/self/ns/$kind ] || echo $kind\"; done"),
            "pid\nnet\nmnt\n");
}

TEST_F(SecondSandboxTest, ACommandGetsArgumentsFolderStreamsAndStatus) {
  EXPECT_EQ(run("mkdir sub; cd sub; echo in | NEW=1 sh -c 'cat; pwd; echo \"$1|$NEW|$PROXY|$OWN\" >&5; exit "
                "7' sh 'a b' "
                "5>&2; echo $?; (exec -a name bash -c 'echo $0'); ./none 2> /dev/null; echo $?"),
            "in\n/workspace/sub\na b|1|of commands|\n7\nname\n127\n");
}

TEST_F(SecondSandboxTest, TheDescriptorOfAFolderDoesNotLeadIntoTheProgramsFiles) {
  EXPECT_EQ(run("echo private > /ez/own/file; touch seen; ls /proc/self/fd/5/ 5< /workspace; "
                "cat /proc/self/fd/5/../ez/own/file 5< /workspace 2> /dev/null; true"),
            "seen\n");
}

TEST_F(SecondSandboxTest, SignalsReachACommandAndAKilledOneTakesItsGroupAlong) {
  EXPECT_EQ(run("mkfifo pipe; for signal in TERM KILL; do "
                "  sh -c 'echo up; tail -f /dev/null & wait' > pipe & "
                "  { read up; kill -$signal $!; read nothing; wait $!; echo $?; } < pipe 2> /dev/null; done"),
            "143\n137\n");
}

TEST_F(SecondSandboxTest, ACommandCanStartASessionAndIsStillReachedByItsGroup) {
  EXPECT_EQ(run("mkfifo pipe; perl -MPOSIX -e '$| = 1; print setsid() > 0, qq(\\n); pause' > pipe & "
                "{ read led; kill -- -$!; wait $!; echo $led $?; } < pipe 2> /dev/null"),
            "1 143\n");
}

TEST_F(SecondSandboxTest, OnlyALaunchOfAReadOnlyProgramStaysInside) {
  const std::string where = "-c '[ -e /ez/own/socket ] && echo inside || echo outside'";
  EXPECT_EQ(run("cp /bin/sh sh; env sh " + where + " $0; sh " + where + "; ./sh " + where +
                " $0 2> /dev/null; echo $?; read -u 100 secret; sh " + where + " $0"),
            "inside\noutside\n126\noutside\n");
}

TEST_F(SecondSandboxTest, ALimitOfTheCommandsStopsTheProgram) {
  commands_.limits.processes = 20;
  run("sh -c 'for n in $(seq 25); do tail -f /dev/null & done; wait'; read never < <(:); while :; do :; "
      "done");
  EXPECT_EQ(stopped_.value().code(), Code::ProcessLimit);
}

}  // namespace
}  // namespace ez::agents
