ez_module(planning DEPS base languages config expression orchestration environments project models http LIBS re2)

ez_embed(planning planner_prompt_text planner.md)
ez_embed(planning saas_template_text templates/saas.md)
ez_embed(planning usual_effort_text usual.json)
ez_embed(planning answer_schema_text answer.json)
