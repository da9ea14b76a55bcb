; JUnit, ScalaTest and MUnit
(function_definition name: (_) @name) @function
(class_definition name: (_) @name) @scope
((extends_clause) @for_tests (#match? @for_tests "Suite|Spec|Test"))
((annotation) @makes_test (#match? @makes_test "^@(\\w+\\.)*Test\\b"))
((call_expression function: (call_expression function: (identifier) @_callee arguments: (arguments . (string) @name)))
   @test.in_test_file
  (#any-of? @_callee "test" "it" "property" "ignore"))
((infix_expression left: [(string) @name (infix_expression right: (string) @name)] operator: (_) @_word)
   @test.in_test_file
  (#any-of? @_word "in" "ignore"))
((annotation) @skip (#match? @skip "^@(Ignore|Disabled)"))
((identifier) @skip @inert (#any-of? @skip "ignore" "pending" "assume"))

[(compilation_unit) (block) (indented_block) (template_body)] @block
[(call_expression) (infix_expression) (throw_expression) (if_expression) (match_expression)] @call
((identifier) @assert (#match? @assert "^(assert|intercept$)"))

(import_declaration) @ignore
