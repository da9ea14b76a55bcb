; XCTest and Swift Testing
(function_declaration name: (simple_identifier) @name) @function
((function_declaration name: (simple_identifier) @name) @test.in_test_file (#match? @name "^test"))
(class_declaration name: (_) @name) @scope
((inheritance_specifier) @for_tests (#match? @for_tests "Test"))
((attribute) @makes_test (#match? @makes_test "^@Test\\b"))

((attribute) @skip (#match? @skip "\\.(disabled|enabled)\\("))
((simple_identifier) @skip (#match? @skip "^(XCTSkip|XCTExpectFailure|withKnownIssue)"))

[(source_file) (statements) (class_body)] @block
[(call_expression) (macro_invocation) (try_expression) (await_expression) (guard_statement)] @call
([(call_expression) (try_expression)] @inert (#match? @inert "^(print\\(|try XCTSkip)"))
([(call_expression) (macro_invocation)] @assert (#match? @assert "^(XCT(Assert|Unwrap)|assert|#?expect\\(|#require)"))

(import_declaration) @ignore
