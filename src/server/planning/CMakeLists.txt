ez_module(planning DEPS base prompts languages config expression orchestration environments project models http LIBS re2)

ez_embed(planning usual_effort_text usual.json)
