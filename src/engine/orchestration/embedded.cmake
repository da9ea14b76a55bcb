ez_embed(orchestration builtin_agent_types_text ${CMAKE_CURRENT_LIST_DIR}/agent_types/agents.yaml)
ez_embed(orchestration workflow_json_schema ${CMAKE_SOURCE_DIR}/docs/formats/workflow.schema.json)
ez_embed(orchestration plan_edits_text ${CMAKE_SOURCE_DIR}/docs/formats/plan-edits.json)
ez_embed(orchestration access_test_files ${CMAKE_CURRENT_LIST_DIR}/goal/access)
