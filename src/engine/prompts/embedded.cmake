ez_embed(prompts prompt_files ${CMAKE_CURRENT_LIST_DIR}/texts)
