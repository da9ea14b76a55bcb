((function_declaration name: (_) @name) @test (#match? @name "^Test"))
