#include "kube/manifests.h"

#include "base/json.h"

namespace ez::kube {

std::string manifests(const std::string& name_space, const std::string& image, const std::string& server,
                      const std::string& agent_rules) {
  std::string text =
      "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: {{ .Release.Namespace | quote }}\n---\n";
  text.append(definitions_text()).append("---\n").append(chart_template_text());
  const auto fill = [&text](const std::string& placeholder, const Value& value) {
    const std::string json = to_json(value);
    for (auto place = text.find(placeholder); place != std::string::npos;
         place = text.find(placeholder, place + json.size()))
      text.replace(place, placeholder.size(), json);
  };
  fill("{{ .Release.Namespace | quote }}", name_space);
  fill("{{ .Values.image | quote }}", image);
  fill("{{ .Values.server | quote }}", server);
  fill("{{ .Values.replicas }}", 2);
  fill("{{ .Values.imagePullSecrets | toJson }}", Value::List{});
  fill("{{ .Values.agentRules | default dict | toJson | quote }}", agent_rules);
  return text;
}

}  // namespace ez::kube
