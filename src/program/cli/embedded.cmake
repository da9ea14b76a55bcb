# The examples that need nothing else become a part of the program: `ez examples`, `ez run @hello`.
set(EZ_EXAMPLES hello parallel-fix repository-checkup approval waits rollback nightly)
list(TRANSFORM EZ_EXAMPLES PREPEND ${CMAKE_SOURCE_DIR}/examples/ OUTPUT_VARIABLE folders)
ez_embed(cli example_files ${folders})
# `ez help CODE`
ez_embed(cli error_reference_text ${CMAKE_SOURCE_DIR}/docs/reference/errors.md)
