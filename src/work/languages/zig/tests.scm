(test_declaration) @test
(test_declaration [(string) (identifier)] @name) @test
(source_file) @product
((identifier) @skip (#eq? @skip "SkipZigTest"))

[(source_file) (block)] @block
(call_expression) @call
(expression_statement [(try_expression) (call_expression)]) @effect
((call_expression function: (_) @assert) (#match? @assert "\\b(expect|assert)\\w*$"))
