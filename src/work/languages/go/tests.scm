; The package testing, testify and Ginkgo
([(function_declaration name: (_) @name) (method_declaration name: (_) @name)] @test.in_test_file
  (#match? @name "^(Test|Fuzz)($|[^a-z])") (#not-match? @test.in_test_file "^func TestMain\\([^)]*\\.M\\)"))
; An example runs only if a comment says what it prints.
((function_declaration name: (_) @name body: (_) @_body) @test.in_test_file
  (#match? @name "^Example") (#match? @_body "(?i)/[/*]\\s*(unordered )?output:"))
((comment) @output (#match? @output "(?i)^/[/*]\\s*(unordered )?output:"))
((call_expression function: (identifier) @_callee arguments: (argument_list . (_) @name (func_literal))) @test.in_test_file
  (#match? @_callee "^[XPF]?(It|Specify)$"))
((call_expression function: (identifier) @_callee arguments: (argument_list . (_) @name (func_literal))) @scope @for_tests
  (#match? @_callee "^[XPF]?(Describe|Context|When)$"))
(source_file) @product

((call_expression function: (_) @skip)
  (#match? @skip "^((t|tb|f|\\w+\\.T\\(\\))\\.Skip(f|Now)?|Skip|[XP](It|Specify|Describe|Context|When))$"))
((comment) @skip.file (#match? @skip.file "^//go:build "))

[(source_file) (block) (statement_list)] @block
(call_expression) @call
[(expression_statement) (defer_statement)] @effect
((expression_statement) @plain (#match? @plain "^\\w+\\.Run\\(.*func\\("))
((expression_statement) @inert
  (#match? @inert "^((t|tb|b|f)\\.(Logf?|Helper|Parallel|Skip\\w*|ReportAllocs|ResetTimer)|time\\.Sleep)\\("))
((call_expression function: (_) @assert) (#match? @assert "^((assert|require)[\\w.]*|Expect|t\\.(Error|Fatal)f?)$"))
; What Go asserts is the condition; the call only words the failure.
((if_statement "if" @ignore condition: (_) @guard
   consequence: (block (statement_list (expression_statement) @ignore @_fails)))
  (#match? @_fails "^((t|tb|b|f|\\w+\\.(t|T\\(\\)))\\.(Error|Fatal|Fail)\\w*|panic)\\("))

[(package_clause) (import_declaration)] @ignore
([(interface_type) (type_identifier)] @ignore (#any-of? @ignore "interface{}" "any"))
