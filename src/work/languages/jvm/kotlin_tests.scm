; JUnit, kotlin.test and Kotest
(function_declaration name: (_) @name) @function
(class_declaration name: (_) @name) @scope
((annotation) @makes_test (#match? @makes_test "^@(\\w+\\.)*((Parameterized|Repeated)?Test|TestFactory|TestTemplate|Theory)\\b"))
((annotation) @skip (#match? @skip "^@(\\w+\\.)*(Disabled|Ignore|Enabled(If|On|For))|^@Test\\((?s:.*)(expected|enabled\\s*=\\s*false)"))
((delegation_specifier) @for_tests (#match? @for_tests "^\\w+Spec\\("))
(call_expression . (string_literal) @name . (annotated_lambda)) @test.in_test_file
((call_expression . (call_expression . (identifier) @_callee (value_arguments . (_) @name)) (annotated_lambda))
   @test.in_test_file
  (#match? @_callee "^x?(test|it|should|[tT]hen|scenario)$"))
((call_expression . (call_expression . (identifier) @_callee (value_arguments . (_) @name)) (annotated_lambda)) @scope
  (#match? @_callee "^x?(context|describe|[gG]iven|feature)$"))
((identifier) @skip (#match? @skip "^(x(test|it|should|then|scenario|context|describe|given|feature)|assume(True|False))$"))
((call_expression . (string_literal) @skip) (#match? @skip "^.!"))

[(source_file) (block) (class_body) (lambda_literal)] @block
[(call_expression) (infix_expression) (throw_expression) (if_expression) (when_expression)] @call
((call_expression) @inert (#match? @inert "^(println|assume(True|False))\\("))
((call_expression . (identifier) @assert) (#match? @assert "^(assert|expect|should[A-Z])"))

[(package_header) (import)] @ignore
