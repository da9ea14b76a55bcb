ez_module(teamwork TIER 6 DEPS base config expression orchestration core telemetry security log storage http queue
          agents engine forge)

ez_embed(teamwork notice_templates_text notices/templates.yaml)
