ez_module(observability DEPS base config expression protocol orchestration core telemetry security log
          storage http engine LIBS z)

ez_embed(observability shipped_rules_text ${CMAKE_SOURCE_DIR}/deploy/observability/rules.yaml)
