// proof: the signed statement of a run, from its server or from a file; verified, printed, its checks
// repeated.
#include "protocol/proof.h"

#include "base/cost_text.h"
#include "base/ids.h"
#include "base/input_file.h"
#include "base/json.h"
#include "base/output_file.h"
#include "base/split.h"
#include "base/value_members.h"
#include "cli/commands/commands.h"
#include "cli/latest_run.h"
#include "cli/proof_pictures.h"
#include "cli/run_checks.h"
#include "cli/terminal.h"
#include "cli/text.h"
#include "cli/verdict_text.h"
#include "cli/workflow_file.h"
#include "config/sandbox_choice.h"
#include "orchestration/goal/evidence_words.h"
#include "orchestration/goal/goal.h"
#include "security/crypto/dsse.h"
#include "verdict/steps.h"

namespace ez::cli {
namespace {

constexpr std::size_t kMaxProofKeyBytes = 64 * 1024;

std::string proof_names(const Value& map, std::string_view key) {
  return join_texts(texts_at(map, key), ", ");
}

// {envelope, public_key}. A file never brings the key that it is verified with.
Result<Value> fetch_proof(Session& session, const Arguments& arguments, const std::string& name) {
  if (parse_run_id(name)) {
    EZ_ASSIGN(const auto api, session.connect(arguments));
    return api->get(run_target(name, "/proof"));
  }
  EZ_ASSIGN(const std::string text, read_input_file(name, JsonLimits{}.max_bytes, Code::ProofInvalid));
  const Result<Value> envelope = parse_json(text);
  if (!envelope.ok()) return Error(Code::ProofInvalid, name + ": " + envelope.error().message());
  return Value(Value::Map{{"envelope", *envelope}});
}

Result<security::Key> trusted_key(const Arguments& arguments, const Value& proof) {
  std::string pem(proof.string_or("public_key", ""));
  if (arguments.has("key")) {
    EZ_ASSIGN(pem, read_input_file(arguments.text("key"), kMaxProofKeyBytes, Code::KeyInvalid));
  } else if (pem.empty()) {
    EZ_ASSIGN(const std::string data, Session::data_dir(arguments));
    auto own = read_input_file(data + "/" + std::string(protocol::kProofKeyFile), kMaxProofKeyBytes,
                               Code::KeyInvalid);
    if (!own.ok()) {
      return Error(Code::InvalidArgument, "there is no key to verify the proof with",
                   "Give --key FILE; `ez proof RUN --save-key FILE` writes it where the run was made.");
    }
    pem = std::move(*own);
  }
  return security::Key::from_pem(pem);
}

Result<Value> verified_statement(const security::Key& key, const Value& envelope, const std::string& name) {
  const auto payload = security::open_envelope(key, security::kInTotoPayloadType, envelope);
  if (!payload.ok()) return Error(Code::ProofInvalid, name + ": " + payload.error().message());
  auto statement = parse_json(*payload);
  if (!statement.ok() || statement->string_or("_type", "") != protocol::kStatementType ||
      statement->string_or("predicateType", "") != protocol::kProofPredicateType)
    return Error(Code::ProofInvalid, name + ": it is signed, but no proof of a run");
  return statement;
}

std::string check_results_text(const Value& change) {
  std::string out, last;
  const auto add = [&](const std::string& part) {
    if (part != last) out += (out.empty() ? "" : ", ") + part;
    last = part;
  };
  for (const Value& run : list_at(member_at(change, "evidence"), "runs"))
    add(std::string(run.string_or("tree", "")) + (run.bool_or("passed", false) ? ": passed" : ": failed") +
        (run.find("excused") == nullptr ? ""
                                        : " with " + std::to_string(run.int_or("excused", 0)) + " excused"));
  if (member_at(change, "merge_check").bool_or("passed", false)) add("merge: passed");
  return out;
}

std::string checked_tree_text(const Value& check) {
  if (check.string_or("commit", "").empty() || member_at(check, "tests").find("joint") != nullptr) return "";
  std::string out = std::string(check.string_or("commit", "").substr(0, 12)) + ", tree " +
                    std::string(check.string_or("tree", "").substr(0, 12));
  if (check.int_or("batch", 1) > 1) out += ", in a batch of " + std::to_string(check.int_or("batch", 1));
  return check.bool_or("cached", false) ? out + "; a stored verdict" : out;
}

std::string final_check_text(const Value& verdict) {
  const auto text = [&](std::string_view name) { return std::string(verdict.string_or(name, "")); };
  if (!text("superseded_by").empty()) return "not run: " + text("superseded_by") + " supersedes it";
  const std::string tree = text("commit").substr(0, 12);
  if (tree.empty() || member_at(verdict, "tests").find("joint") != nullptr) return "";
  if (verdict.bool_or("passed", false)) return "passed on " + tree;
  return "warning: failed on " + tree + (text("waived_by").empty() ? "" : "; waived by " + text("waived_by"));
}

void print_proof_line(std::ostream& out, std::string_view title, std::string_view text) {
  if (!text.empty()) out << "  " << padded(title, 13) << clipped(printable(text), 300) << "\n";
}

void print_proven_goal(std::ostream& out, const Value& goal, std::string_view head) {
  const auto line = [&](std::string_view title, std::string_view text) {
    print_proof_line(out, title, text);
  };
  const Value::List& requirements = list_at(goal, "requirements");
  out << (goal.bool_or("met", false) ? "The goal is met: " : "The goal is not met: ")
      << orchestration::goals::tally_text(requirements) << "\n";
  for (const Value& requirement : requirements) {
    const auto words = orchestration::goals::evidence_words(requirement, head);
    out << "\nrequirement " << printable(requirement.string_or("id", "")) << ": " << words.state << "\n";
    line("text", requirement.string_or("text", ""));
    line(words.state == "waived" ? "waiver" : "why", words.note);
    line("check by", words.writer);
    line("check", words.check);
    line("before", words.probe);
    line("result", words.result);
    line("tasks", proof_names(requirement, "tasks"));
  }
}

void print_proven_change(std::ostream& out, const Value& change) {
  const auto line = [&](std::string_view title, std::string_view text) {
    print_proof_line(out, title, text);
  };
  const Value& plan = member_at(change, "plan");
  const Value& evidence = member_at(change, "evidence");
  out << "\n" << printable(change.string_or("task", "")) << "\n";
  line("merged as", change.string_or("merge", "").substr(0, 12));
  line("by",
       std::string(evidence.string_or("author", change.string_or("agent_type", ""))) +
           (change.bool_or("taken_over", false) ? " in an earlier run"
                                                : " for " + money_text(change.int_or("cost_microusd", 0))));
  const auto had_landlock = [&](const char* part) {
    return member_at(change, part).string_or("sandbox", "") == config::kLandlock;
  };
  if (had_landlock("evidence") || had_landlock("merge_check") || had_landlock("final_check"))
    line("sandbox", config::kLandlockNotice);
  line("models", proof_names(change, "models"));
  line("for", plan.string_or("role", "") == "record" ? "the file of requirements"
              : plan.string_or("role", "") == "sync" ? "new commits of people"
                                                     : proof_names(plan, "requirements"));
  const std::string_view verify = change.string_or("verify", "");
  line("check", !plan.is_null() ? plan.string_or("verify", "") : verdict::is_check(verify) ? verify : "none");
  // What is recorded of the command `true` is no result.
  const bool has_results =
      verdict::is_check(verify) || change.string_or("outcome", "") != to_text(verdict::Outcome::kNotChecked);
  if (evidence.bool_or("protected", false))
    line("as of", evidence.string_or("checks_as_of", "").substr(0, 12));
  if (has_results) line("results", check_results_text(change));
  const Value& landed = member_at(change, "merge_check");
  if (has_results) line("checked on", checked_tree_text(landed));
  line("conflict", landed.string_or("settled", "").empty()
                       ? ""
                       : "settled without a model: " + std::string(landed.string_or("settled", "")));
  line("resolver", change.string_or("resolver", ""));
  if (has_results) line("final tree", final_check_text(member_at(change, "final_check")));
  line("environment", landed.string_or("environment", ""));
  if (evidence.is_map() && evidence.as_map().size() > (had_landlock("evidence") ? 1U : 0U) && has_results) {
    const std::string skipped(evidence.string_or("red_before_skipped", ""));
    line("red before", evidence.bool_or("red_before", false) ? "yes"
                       : evidence.bool_or("flaky", false)    ? "not known: the check is flaky"
                       : skipped.empty()                     ? "no"
                                                             : "not tried: " + skipped);
  }
  if (const Value* tests = evidence.find("tests")) {
    const auto count = [&](const std::string& key) {
      return std::to_string(tests->int_or(key, 0)) + " " + key;
    };
    if (!tests->bool_or("partial", false))
      line("tests", count("passed") + ", " + count("failed") + ", " + count("skipped"));
    line("turned green", proof_names(*tests, "red_before"));
    line("still fail", proof_names(*tests, "old_failures"));
    line("set-up fails", proof_names(*tests, "setup_failures"));
    line("flaky", proof_names(*tests, "flaky"));
    line("vanished", proof_names(*tests, "vanished"));
    line("now skipped", proof_names(*tests, "newly_skipped"));
  }
  line("merge flaky", proof_names(landed, "flaky"));
  line("new tests", proof_names(evidence, "new_tests"));
  line("test by", evidence.string_or("test_writer", ""));
  line("also changed", proof_names(evidence, "protected_changes"));
  if (const Value* coverage = evidence.find("coverage")) {
    line("coverage", std::to_string(coverage->int_or("covered_lines", 0)) + " of " +
                         std::to_string(coverage->int_or("changed_lines", 0)) + " changed lines");
  }
  if (const Value* hunks = evidence.find("hunks")) {
    std::string text = std::to_string(hunks->int_or("tested", 0)) + " of " +
                       std::to_string(hunks->int_or("total", 0)) + " tested";
    for (const char* verdict : {"untested", "unknown", "untried"}) {
      if (const std::int64_t count = hunks->int_or(verdict, 0); count > 0)
        text += ", " + std::to_string(count) + " " + verdict;
    }
    line("hunks", text);
    line("untested", proof_names(*hunks, "gaps"));
  }
  if (const Value* mutants = evidence.find("mutants")) {
    line("mutants", std::to_string(mutants->int_or("killed", 0)) + " killed and " +
                        std::to_string(mutants->int_or("survived", 0)) + " survived in the changed lines");
    line("survived", proof_names(*mutants, "gaps"));
  }
  line("no assertion", proof_names(evidence, "tests_without_assertion"));
  line("doubts", proof_names(evidence, "doubts"));
  for (const Value& review : list_at(evidence, "reviews"))
    line("review", std::string(review.string_or("agent_type", "")) + ": " +
                       std::string(review.string_or("verdict", "")));
  line("decided by", change.string_or("decided_by", ""));
}

void print_proven_scenarios(std::ostream& out, const Value& predicate) {
  std::size_t number = 0;
  for (const Value& scenario : list_at(predicate, "acceptance")) {
    const std::string_view verdict = scenario.string_or("verdict", "");
    out << "\nscenario " << ++number << ": "
        << (verdict == "holds" || verdict == "fails" ? verdict : "could not be tried")
        << (scenario.bool_or("held_before", false) ? "; it held before the work" : "") << "\n";
    print_proof_line(out, "text", scenario.string_or("scenario", ""));
    for (const std::string_view member : {"task", "script", "before", "after"})
      print_proof_line(out, member, scenario.string_or(member, ""));
  }
}

// Gives what is to be said about them.
Result<std::string> verify_pictures(Session& session, const Arguments& arguments, const Value& predicate) {
  const std::size_t count = count_proven_pictures(predicate);
  if (count == 0) return std::string();
  const std::string folder = arguments.has("pictures") ? arguments.text("pictures") : "";
  if (!folder.empty()) {
    EZ_TRY(verify_pictures_in(folder, predicate));
  } else if (!parse_run_id(arguments.text("RUN"))) {
    return std::string("The screenshots were not compared: give their folder with --pictures.\n");
  }
  if (parse_run_id(arguments.text("RUN")) && (folder.empty() || arguments.has("save-pictures"))) {
    EZ_ASSIGN(const auto api, session.connect(arguments));
    EZ_TRY(verify_pictures_at(*api, predicate,
                              arguments.has("save-pictures") ? arguments.text("save-pictures") : ""));
  }
  return "The screenshots are the ones that were signed: " + std::to_string(count) + " compared.\n";
}

void print_proof(std::ostream& out, const Value& predicate, const security::Key& key) {
  const auto text = [&](std::string_view name) { return printable(predicate.string_or(name, "")); };
  out << text("run") << " of " << text("workflow") << " " << text("state") << " for "
      << cost_in_words(predicate) << ": " << text("branch") << " at " << text("head")
      << "\nThe signature is good: key " << security::dsse_key_id(key).substr(0, 16) << "\n";
  if (const auto verdict = verdict::verdict_in(predicate)) {
    FrameLimits limits;
    limits.color = wants_color();
    limits.unicode = writes_utf8();
    out << verdict_text(*verdict, limits);
  }
  if (const Value* goal = predicate.find("goal"))
    print_proven_goal(out, *goal, predicate.string_or("head", ""));
  for (const Value& change : list_at(predicate, "changes")) print_proven_change(out, change);
  print_proven_scenarios(out, predicate);
}

// A requirement in the form of a change, of which checks_of_proof() makes an item.
Value::List requirements_as_changes(const Value& predicate) {
  Value::List changes;
  const Value& head = member_at(predicate, "head");
  for (const Value& requirement : list_at(member_at(predicate, "goal"), "requirements")) {
    const std::string_view state = requirement.string_or("state", "");
    if (state != "holds" && state != "waived" && !orchestration::goals::evidence_words(requirement, "").unmet)
      continue;
    orchestration::goals::Requirement checked;
    checked.id = requirement.string_or("id", "");
    checked.check = requirement.string_or("check", "");
    changes.emplace_back(
        Value::Map{{"task", checked.id},
                   {"requirement", state},
                   {"attempt", 1},
                   {"merge", head},
                   {"verify", checked.check.empty() ? Value() : Value(check_script(checked))},
                   {"repeat", member_at(requirement, "repeat")}});
  }
  return changes;
}

// As GET /v1/runs/{run}/checks lists them, with the repository that the person stands in.
Value::List checks_of_proof(const Value& predicate) {
  Value::List items;
  const bool of_goal = predicate.find("goal") != nullptr;
  for (const Value& change : of_goal ? requirements_as_changes(predicate) : list_at(predicate, "changes")) {
    Value work = member_at(change, "repeat");
    const bool incomplete = !work.is_map();
    if (incomplete) work = {};
    work.set("run", member_at(predicate, "run"));
    for (const std::string_view key : {"task", "attempt"}) work.set(key, member_at(change, key));
    if (of_goal) work.set("task", "requirement");  // its id may be no name of a task
    work.set("kind", "merge");
    work.set("verify", member_at(change, "verify"));
    const Value& tests = member_at(member_at(change, "evidence"), "tests");
    work.set("checks", Value::Map{{"test_terms", member_at(tests, "terms")}});
    work.set("workspace", Value::Map{{"mode", "write"}, {"repository", "."}});
    work.set("merge", Value::Map{{"commit", member_at(change, "merge")},
                                 {"into", member_at(predicate, "branch")},
                                 {"verify", member_at(change, "verify")}});
    items.emplace_back(Value::Map{{"task", member_at(change, "task")},
                                  {"requirement", member_at(change, "requirement")},
                                  {"commit", member_at(change, "commit")},
                                  {"merged_head", member_at(change, "merge")},
                                  {"merge_check", member_at(change, "merge_check")},
                                  {"incomplete", incomplete},
                                  {"work", std::move(work)}});
  }
  return items;
}

Result<int> run_proof(Session& session, const Arguments& arguments) {
  const std::string name = arguments.text("RUN");
  if (arguments.has("save-pictures") && !parse_run_id(name))
    return Error(Code::InvalidArgument,
                 "--save-pictures needs a run: the file of a proof has only their hashes");
  EZ_ASSIGN(const Value proof, fetch_proof(session, arguments, name));
  EZ_ASSIGN(const security::Key key, trusted_key(arguments, proof));
  const Value& envelope = member_at(proof, "envelope");
  EZ_ASSIGN(const Value statement, verified_statement(key, envelope, name));
  if (arguments.has("output")) EZ_TRY(write_output_file(arguments.text("output"), to_json(envelope) + "\n"));
  if (arguments.has("save-key")) EZ_TRY(write_output_file(arguments.text("save-key"), key.public_pem()));
  const Value& predicate = member_at(statement, "predicate");
  EZ_ASSIGN(const std::string pictures, verify_pictures(session, arguments, predicate));
  if (!arguments.has("json")) print_proof(session.out, predicate, key);
  if (!arguments.has("json") && !pictures.empty()) session.out << "\n" << pictures;
  if (!arguments.has("rerun")) {
    if (arguments.has("json")) session.out << to_json(statement) << "\n";
    return kExitOk;
  }
  if (!arguments.has("json")) session.out << "\n";
  if (parse_run_id(name)) return check_run(session, arguments, name, RunCheck::kValidate);
  Arguments here = arguments;
  if (!here.has("repository")) here.add("repository", ".");
  return validate_listed(session, here, predicate, checks_of_proof(predicate));
}

}  // namespace

Command proof_command() {
  std::vector<OptionSpec> options{
      {"-o,--output", "FILE", "write the signed proof there"},
      {"--save-key", "FILE", "write the public key there"},
      {"--key", "FILE", "the public key that has to have signed it"},
      {"--save-pictures", "DIR", "write the screenshots there"},
      {"--pictures", "DIR", "compare the screenshots in that folder with the proof"},
      {"--rerun", "", "run the checks again, each on the tree of its merge"}};
  for (const OptionSpec& option : run_check_options()) options.push_back(option);
  options.push_back({"--json", "", "the statement as JSON; with --rerun the verdicts"});
  return {"proof",
          "Verify and print the signed proof of a run, and run its checks again",
          "  ez proof r12\n  ez proof r12 --output r12.proof.json --save-key ez.pub\n"
          "  ez proof r12.proof.json --key ez.pub --rerun\n",
          std::move(options),
          {{"RUN", "the run, for example r12, or a file with its proof (this repository's latest)", false}},
          true,
          on_latest_run<run_proof>,
          WhenIdle::kRead};
}

}  // namespace ez::cli
