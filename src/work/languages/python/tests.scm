((function_definition name: (_) @name) @test (#match? @name "^test"))
