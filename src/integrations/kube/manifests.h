// All that a cluster needs, from the files of the Helm chart in deploy/helm/ez-operator.
#pragma once

#include <string>
#include <string_view>

namespace ez::kube {

[[nodiscard]] std::string manifests(const std::string& name_space, const std::string& image,
                                    const std::string& server, const std::string& agent_rules);

[[nodiscard]] std::string_view definitions_text();
[[nodiscard]] std::string_view chart_template_text();

}  // namespace ez::kube
