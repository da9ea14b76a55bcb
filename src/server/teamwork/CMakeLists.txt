ez_module(teamwork DEPS base prompts config expression orchestration core telemetry security log storage http
          queue environments engine protocol forge languages sandbox git project verdict LIBS re2)

ez_embed(teamwork notice_templates_text notices/templates.yaml)
