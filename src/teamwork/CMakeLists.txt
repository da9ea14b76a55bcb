ez_module(teamwork TIER 6 DEPS base expression protocol orchestration core telemetry security log storage http
          queue forge engine sandbox git)

ez_embed(teamwork notice_templates_text notices/templates.yaml)
