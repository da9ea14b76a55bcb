ez_embed(mcp tools_json ${CMAKE_SOURCE_DIR}/src/server/mcp/tools.json)
