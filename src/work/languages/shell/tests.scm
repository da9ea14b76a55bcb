; Bats. To the grammar, `@test "name" {` and `}` are commands.
((command name: (_) @_word . argument: (_) @name) @test @open (#eq? @_word "@test"))
((command) @end (#eq? @end "}"))
((command_name) @skip (#eq? @skip "skip"))
(program) @product

[(program) (compound_statement) (do_group) (else_clause)] @block
; Any command can fail a script.
[(command) (list) (pipeline) (redirected_statement) (negated_command) (subshell) (if_statement) (case_statement)] @call
(if_statement "then" (_) @effect)
[(variable_assignment) (declaration_command)] @plain
((command name: (_) @_word) @inert (#any-of? @_word "echo" "printf" "sleep" "skip"))
(test_command) @assert
((command_name) @assert (#match? @assert "^(assert|test$)"))
