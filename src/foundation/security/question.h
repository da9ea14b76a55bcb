// Question: "may this principal do that?", with all that a rule may look at. It owns nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "security/permission.h"

namespace ez::security {

// What is known of the run or workflow that is concerned.
struct Object {
  std::string_view workflow{};
  std::string_view started_by{};  // empty for a workflow
};

struct Question {
  const Principal& principal;
  Permission permission;
  std::string_view name_space;  // "*": all at once
  std::string_view method{};
  std::string_view path{};
  std::string_view address{};
  std::string_view request_id{};
  std::optional<Object> object{};
  std::string_view role{};  // that it has to hold besides, as an approval may ask
  // It will be asked again when the object is found: rules about objects are given the benefit of the doubt.
  bool provisional = false;
};

struct Decision {
  bool allowed = false;
  bool needs_second_factor = false;  // nothing else is missing
  std::string
      reason{};  // names the principal, the permission, the namespace and the role or rule that decided
};

}  // namespace ez::security
