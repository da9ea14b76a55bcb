#include "cli/do_account.h"

#include <set>

#include "cli/text.h"
#include "runners/programs/model_probe.h"
#include "runners/programs/personal_account.h"

namespace ez::cli {
namespace {

std::string with_effort(const std::string& model, const personal::Setup& setup) {
  const Value* all = setup.settings.find("modelSettings");
  const Value* own = all == nullptr ? nullptr : all->find(model);
  const std::string effort(setup.effort.empty() && own != nullptr ? own->string_or("effortLevel", "")
                                                                  : std::string_view(setup.effort));
  return effort.empty() || setup.is_off ? model : model + ", effort " + effort;
}

}  // namespace

std::string model_in_terminal(const orchestration::AgentType& type, const personal::Setup& setup) {
  if (!agents::takes_model(type, setup)) return "";
  return agents::model_of_program(type, setup, agents::Sandbox({"", {}, "", {}, true}));
}

void describe_sign_in(const orchestration::AgentType& type, const personal::Setup& setup,
                      const std::string& model, FoundAgent& found) {
  const personal::SignIn& sign_in = setup.sign_in;
  std::string account = "the sign-in " + (sign_in.email.empty() ? "" : "of " + sign_in.email + " ");
  if (!sign_in.plan.empty()) account += "(" + sign_in.plan + ") ";
  account +=
      "from " + (sign_in.variable.empty() ? personal::shown_path(setup, setup.folder) : sign_in.variable);
  if (!sign_in.base_url.empty()) {
    account += personal::at_host_of(sign_in.base_url);
  } else if (!type.cli.hosts.empty()) {
    account += " at " + type.cli.hosts[0];
  }
  found.details = {{"account", account}, {"model", with_effort(model, setup)}};
}

void describe_key(const models::ModelsConfig& config, const std::optional<personal::Setup>& setup,
                  const std::string& model, FoundAgent& found) {
  const auto targets = config.resolve(model);
  if (!targets.ok()) return;
  const models::Target& target = targets->front();
  found.details = {{"account", config.account_text(model)},
                   {"model", setup ? with_effort(target.model, *setup) : target.model}};
  if (std::string note = config.assumed_price_note(model); !note.empty())
    found.details.emplace_back("price", std::move(note));
}

void describe_workers(const Value::List& workers, FoundAgent& found) {
  if (!found.model.empty()) return;  // it may be another provider's
  for (const char* title : {"account", "model"}) {
    std::set<std::string_view> all;
    for (const Value& worker : workers) {
      if (worker.string_or("type", "") == found.type && worker.bool_or("serves_caller", true))
        all.insert(worker.string_or(title, ""));
    }
    std::string text;
    for (const std::string_view one : all) text.append(text.empty() ? "" : ", or ").append(one);
    if (!text.empty()) found.details.emplace_back(title, clipped(text, 300));
  }
}

}  // namespace ez::cli
