#include "cli/do_setup.h"

#include "base/value_members.h"
#include "cli/do_consent.h"
#include "cli/prompt.h"
#include "cli/repository.h"
#include "cli/run_picture.h"
#include "cli/text.h"
#include "jobs/defaults.h"
#include "jobs/own_git.h"
#include "orchestration/baseline.h"
#include "orchestration/file/environment.h"
#include "orchestration/setup_job.h"
#include "project/own_description.h"
#include "sandbox/files.h"

namespace ez::cli {
namespace {

Status check_description_is_free(const std::string& top) {
  const std::string path(orchestration::kEnvironmentFile);
  if (agents::passes_link(top, path))
    return Error(Code::RepositoryInvalid, path + " is behind a symbolic link", "Make it a regular file.");
  if (is_committed(top, path)) return {};
  return Error(Code::RepositoryInvalid, path + " has changes that are not committed",
               "Commit or remove them: the set-up starts from the last commit, and replaces that file.");
}

std::string accepted_setup_text(const Value& output) {
  const std::string_view file = output.string_or("file", "");
  std::string out =
      "\nWhat `ez env show` describes works, so no agent was started. `ez env setup \"HINT\"` starts one.\n";
  if (!file.empty()) {
    out = "\n" + indented_lines(output.string_or("summary", ""), "  ") + "\nThe agent proposes " +
          std::string(orchestration::kEnvironmentFile) + ":\n\n" + indented_lines(file, "    ");
  }
  for (const auto& [key, title] :
       {std::pair("shown", "Tried on a clean checkout"), std::pair("gaps", "Still open")}) {
    if (!list_at(output, key).empty()) out += "\n" + std::string(title) + ":\n";
    for (const Value& line : list_at(output, key)) {
      if (line.is_string()) out += "  " + printable(line.as_string()) + "\n";
    }
  }
  return out;
}

// `file` gets the accepted text, if there is a new one.
Result<int> sum_up_setup(std::ostream& out, Api& api, const std::string& run, std::string& file) {
  EZ_ASSIGN(const Value view, api.get(run_target(run)));
  RunPicture picture;
  picture.take_run(view);
  const std::string cost = "cost " + money_text(picture.cost_microusd) + picture.cost_note;
  const Value task = list_at(view, "tasks").empty() ? Value() : list_at(view, "tasks").front();
  if (picture.state == "succeeded") {
    const Value& output = member_at(task, "output");
    if (output.find("file") == nullptr)
      return Error(Code::OutputInvalid, "the worker has tried no description",
                   "Upgrade the server and its workers.");
    file = output.string_or("file", "");
    out << accepted_setup_text(output) << "\nRun " << run << "; " << cost << "." << std::endl;
    return kExitOk;
  }
  // Nobody would take the file of a run that went on later.
  if (!is_over(picture.state)) EZ_TRY(api.post(run_target(run, "/cancel"), Value::Map{}));
  const std::string why = error_text(task);
  out << "\nNo description was accepted, and nothing was changed; " << cost << ".\n"
      << indented_lines(why.empty() ? picture.error : why, "  ") << "\n  ez logs " << run << " "
      << orchestration::kSetupTask << "   shows the proposals and their trials\n"
      << "  ez env setup \"HINT\" --budget USD   tries again" << std::endl;
  return kExitNegative;
}

// Reviews of the branch that gets it have a base without it.
Status accept_description(const std::string& top, const std::string& file) {
  EZ_ASSIGN(const agents::Git git, agents::Git::open(top));
  project::OwnDescription own = project::OwnDescription::of(git);
  own.accept(git, file);
  return own.save(git);
}

// Whether it counts from now on. Whatever else the person has staged stays staged.
Result<bool> deliver_description(std::ostream& out, const SetupOrder& order, const std::string& file,
                                 bool asks) {
  const std::string path(orchestration::kEnvironmentFile);
  if (order.only_accepts) {
    if (!prompt_yes(out, "Use this description in this clone?")) return false;
    EZ_TRY(accept_description(order.top, file));
    out << "`ez env show > " << path << "` writes it down for others." << std::endl;
    return true;
  }
  const bool commits = order.commits || (asks && prompt_yes(out, "Commit this file to your branch?"));
  EZ_TRY(check_description_is_free(order.top));
  if (commits) EZ_TRY(accept_description(order.top, file));
  EZ_TRY(agents::make_folders(order.top + "/" + path.substr(0, path.rfind('/'))));
  EZ_TRY(agents::write_file(order.top + "/" + path, file));
  const std::string by_hand =
      "The file is in your working tree, and counts once it is committed:\n  git add -f " + path +
      " && git commit " + path + "\n`ez env allow " + path + "` uses it in this clone without that.";
  if (!commits) {
    out << by_hand << std::endl;
    return false;
  }
  auto made = jobs::own_git_line(order.top, {"add", "--force", "--", path});
  if (made.ok())
    made = jobs::own_git_line(
        order.top, {"commit", "--quiet", "-m", "chore: describe the project's checks for ez", "--", path});
  if (!made.ok()) return Error(Code::GitFailed, made.error().message(), by_hand);
  out << path << " is committed on your branch." << std::endl;
  return true;
}

}  // namespace

Result<SetupEnd> set_project_up(Session& session, const Arguments& given, const SetupOrder& order) {
  EZ_TRY(check_description_is_free(order.top));
  std::ostream& out = given.has("json") ? session.err : session.out;
  Value body = jobs::job_body(order.request, order.top, {});
  body.set("setup", Value::Map{{"hint", std::get<jobs::Setup>(order.request.work).wish}});
  MadeRun made;
  made.needs.agent_types = {order.request.agent};
  made.start = [&](Api& api) -> Result<std::string> {
    EZ_ASSIGN(const Value answer, send_job(api, body));
    out << "budget   at most " << money_text(answer.int_or("budget_microusd", 0)) << std::endl;
    return announce_job(session, given, body, answer);
  };
  std::string file;
  made.sum_up = [&](Api& api, const std::string& run) { return sum_up_setup(out, api, run, file); };
  SetupEnd end;
  EZ_ASSIGN(end.status, run_made(session, given, made));
  if (file.empty()) return end;
  EZ_ASSIGN(end.is_accepted, deliver_description(out, order, file, may_ask_person(given)));
  if (const auto described = orchestration::parse_environment_file(file);
      described.ok() && described->product)
    out << "  ez preview RUN   starts the product with the changes of a later run" << std::endl;
  return end;
}

std::optional<std::string> why_check_cannot_run(Api& api, const std::string& run) {
  const Result<Value> view = api.get(run_target(run));
  if (!view.ok()) return std::nullopt;
  for (const Value& task : list_at(*view, "tasks")) {
    const Value& error = member_at(task, "error");
    const std::string message(error.string_or("message", ""));
    const bool is_baseline = task.string_or("id", "") == orchestration::kBaselineTask ||
                             message.starts_with(orchestration::kStoppedByBaseline);
    if (task.string_or("state", "") == "failed" && error.string_or("code", "") != "SANDBOX_UNAVAILABLE" &&
        (is_baseline || !consent_named_in(message).empty()))
      return message;
  }
  return std::nullopt;
}

Result<SetupEnd> offer_cure(Session& session, const Arguments& given, SetupOrder order,
                            const std::string& cause) {
  jobs::Request& request = order.request;
  if (const std::string what = consent_named_in(cause); !what.empty()) {
    if (!may_ask_person(given)) return SetupEnd{};
    EZ_ASSIGN(const std::string data, Session::data_dir(given));
    EZ_ASSIGN(const bool is_allowed, offer_consent(session.out, data, order.top, what));
    return SetupEnd{kExitOk, is_allowed};
  }
  if (request.agent.empty()) return SetupEnd{};
  request.work = jobs::Setup{};
  const std::int64_t usual = jobs::defaults_of(request).budget_microusd;
  if (!may_ask_person(given)) {
    if (!given.has("json")) {
      session.out << "  ez env setup --apply   has an agent set the project up, for at most "
                  << money_text(usual) << std::endl;
    }
    return SetupEnd{};
  }
  request.reviewer.clear();
  request.pull_request = false;
  if (request.budget_microusd == 0 || request.budget_microusd > usual) request.budget_microusd = usual;
  session.out << "\nAn agent can set the project up (`ez env setup`). "
              << (order.only_accepts ? "The review" : "Your change") << " goes on afterwards.\n";
  const std::string question =
      "Start " + printable(request.agent) + ", for at most " + money_text(request.budget_microusd) + " more?";
  return prompt_yes(session.out, question) ? set_project_up(session, given, order) : SetupEnd{};
}

}  // namespace ez::cli
