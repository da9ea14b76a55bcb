#include "base/json.h"
#include "cli/artifact_file.h"
#include "cli/commands/commands.h"
#include "cli/latest_run.h"
#include "cli/text.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxListedArtifacts = 100'000;

// By its name, or as TASK/NAME where several tasks have one of that name.
Result<Value> pick(const Value::List& artifacts, const std::string& name) {
  const Value* found = nullptr;
  for (const Value& artifact : artifacts) {
    const std::string own(artifact.string_or("name", ""));
    const std::string full = std::string(artifact.string_or("task", "")) + "/" + own;
    if (full == name) return artifact;
    if (own != name) continue;
    if (found != nullptr) {
      return Error(Code::InvalidArgument, "several tasks have an artifact " + name, "Give it as TASK/NAME.");
    }
    found = &artifact;
  }
  if (found == nullptr)
    return Error(Code::BlobNotFound, "the run has no artifact " + name, "`ez artifacts RUN` lists them.");
  return *found;
}

Result<int> run_artifacts(Session& session, const Arguments& arguments) {
  if (arguments.has("out") != arguments.has("get")) {
    return Error(Code::InvalidArgument, "--get NAME and --out FILE go together");
  }
  EZ_ASSIGN(const auto api, session.connect(arguments));
  EZ_ASSIGN(const Value::List artifacts,
            list_all(*api, run_target(arguments.text("RUN"), "/artifacts"), kMaxListedArtifacts));
  if (arguments.has("get")) {
    EZ_ASSIGN(const Value artifact, pick(artifacts, arguments.text("get")));
    const std::string sha256(artifact.string_or("sha256", ""));
    const std::string out = arguments.text("out");
    if (out == "-") {
      EZ_TRY(api->download("/v1/artifacts/" + sha256, [&](std::string_view piece) {
        session.out.write(piece.data(), static_cast<std::streamsize>(piece.size()));
        return session.out.good();
      }));
      return kExitOk;
    }
    EZ_ASSIGN(const auto file, OutputFile::create(out));
    EZ_TRY(download_artifact(*api, sha256, *file));
    if (!arguments.has("json")) {
      // What went into a stream may be read from standard output.
      (file->is_regular() ? session.out : session.err)
          << out << "  " << size_text(static_cast<std::uint64_t>(artifact.int_or("size", 0))) << "\n";
    } else {
      session.out << to_json(artifact) << "\n";
    }
    return kExitOk;
  }
  if (arguments.has("json")) return session.print_items(artifacts);
  std::vector<std::vector<std::string>> rows{{"TASK", "NAME", "SIZE", "SHA256"}};
  for (const Value& artifact : artifacts) {
    rows.push_back({printable(artifact.string_or("task", "")), printable(artifact.string_or("name", "")),
                    size_text(static_cast<std::uint64_t>(artifact.int_or("size", 0))),
                    std::string(artifact.string_or("sha256", "")).substr(0, 16)});
  }
  session.out << (artifacts.empty() ? std::string("The run has no artifacts.\n") : table_text(rows));
  return kExitOk;
}

}  // namespace

Command artifacts_command() {
  return {"artifacts",
          "List the artifacts of a run, or fetch one",
          "  ez artifacts r12\n  ez artifacts r12 --get report.md --out report.md\n"
          "  ez artifacts r12 --get build.0/log.txt --out -\n",
          {{"--get", "NAME", "the artifact, or TASK/NAME"},
           {"-o,--out", "FILE", "where to write it; - is standard output"},
           {"--json", "", "as JSON"}},
          {kRunOrLatest},
          true,
          on_latest_run<run_artifacts>,
          WhenIdle::kRead};
}

}  // namespace ez::cli
