ez_embed(config model_catalogue_text ${CMAKE_CURRENT_LIST_DIR}/model_catalogue.json)
