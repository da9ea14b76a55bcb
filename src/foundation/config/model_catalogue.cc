#include "config/model_catalogue.h"

#include <algorithm>

#include "base/check.h"
#include "base/json.h"
#include "base/value_members.h"
#include "config/text.h"

namespace ez::config {

std::string_view model_catalogue_text();  // model_catalogue.json

namespace {

const Value& model_catalogue() {
  static const Value catalogue = parsed_or_null(model_catalogue_text());
  EZ_CHECK(catalogue.is_map(), "the model catalogue does not parse");
  return catalogue;
}

const ModelVendor* vendor_named(std::string_view name) {
  const auto found = std::ranges::find(model_vendors(), name, &ModelVendor::name);
  return found == model_vendors().end() ? nullptr : &*found;
}

}  // namespace

const std::vector<ModelVendor>& model_vendors() {
  static const std::vector<ModelVendor> vendors = [] {
    std::vector<ModelVendor> all;
    for (const Value& entry : list_at(model_catalogue(), "vendors")) {
      const auto text = [&](std::string_view key) { return std::string(entry.string_or(key, "")); };
      all.push_back({text("vendor"), text("agent"), text("program"), texts_at(entry, "strong"),
                     texts_at(entry, "middle"), texts_at(entry, "newer_than_program")});
    }
    return all;
  }();
  return vendors;
}

const ModelVendor* vendor_of_model(std::string_view model) {
  const std::string family = model_family(model);
  for (const Value& price : list_at(member_at(model_catalogue(), "prices"), "models")) {
    if (model_family(price.string_or("model", "")) == family)
      return vendor_named(price.string_or("provider", ""));
  }
  return nullptr;
}

std::vector<std::string> models_of_tier(std::string_view tier, std::string_view program) {
  const ModelVendor* vendor = vendor_named(tier.substr(0, tier.rfind(':')));
  const bool is_strong = tier.ends_with(":strong");
  if (vendor == nullptr || (!is_strong && !tier.ends_with(":middle"))) return {};
  std::vector<std::string> models = is_strong ? vendor->strong : vendor->middle;
  if (program.substr(program.rfind('/') + 1) != vendor->program) return models;
  std::stable_partition(models.begin(), models.end(), [&](const std::string& model) {
    return std::ranges::count(vendor->newer_than_program, model) == 0;
  });
  return models;
}

std::vector<std::string> substitutes_of_model(std::string_view model) {
  for (const ModelVendor& vendor : model_vendors()) {
    for (const auto* tier : {&vendor.strong, &vendor.middle}) {
      if (const auto found = std::ranges::find(*tier, model); found != tier->end())
        return {found + 1, tier->end()};
    }
  }
  return {};
}

std::string catalogue_table(std::string_view name) { return to_json(member_at(model_catalogue(), name)); }

}  // namespace ez::config
