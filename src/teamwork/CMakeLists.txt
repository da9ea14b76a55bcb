ez_module(teamwork TIER 6 DEPS base expression protocol orchestration core telemetry security log storage http queue
          forge agents engine)

ez_embed(teamwork notice_templates_text notices/templates.yaml)
