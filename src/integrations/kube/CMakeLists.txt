ez_module(kube DEPS base config expression orchestration fleet telemetry security http)

ez_embed(kube definitions_text ${CMAKE_SOURCE_DIR}/deploy/helm/ez-operator/crds/resources.yaml)
ez_embed(kube chart_template_text ${CMAKE_SOURCE_DIR}/deploy/helm/ez-operator/templates/operator.yaml)
