; pytest and unittest
(function_definition name: (_) @name) @function @product
((function_definition name: (_) @name) @test.if_asserts @replaces (#match? @name "^test"))
(decorator) @attribute
((decorator) @for_tests (#match? @for_tests "^@(\\w+\\.)?fixture\\b"))
(class_definition name: (_) @name) @scope @product
((class_definition) @for_tests (#match? @for_tests "^[^:]*Test|self\\.assert"))
((import_statement) @framework (#eq? @framework "import pytest"))
((call function: (_) @name) @link
  (#match? @name "^(doctest\\.\\w+|testmod|(unittest|pytest)\\.main)$"))

(if_statement condition: (_) @condition) @scope
(else_clause "else" @condition) @scope
((decorator) @skip (#match? @skip "^@[\\w.]*(?i:skip|xfail|expectedFailure|disabled|ignore)"))
((call function: (_) @skip) (#match? @skip "^(pytest\\.(skip|xfail)|[\\w.]*[sS]kipTest)$"))
((raise_statement "raise" @skip) @inert (#match? @inert "^raise [\\w.]*SkipTest"))
((keyword_argument name: (_) @skip value: (_) @_marks) (#eq? @skip "marks") (#match? @_marks "skip|xfail"))
((class_definition "class" @condition name: (_) @_name !superclasses) (#not-match? @_name "^Test"))
((assignment) @skip (#match? @skip "^(pytestmark\\b(?s:.*)(skip|xfail)|__test__\\s*=\\s*False)"))
(module (expression_statement) @skip.file
  (#match? @skip.file "^(pytestmark\\b(?s:.*)(skip|xfail)|__test__\\s*=\\s*False|pytest\\.skip\\()"))

[(module) (block)] @block
(call) @call
[(expression_statement) (raise_statement) (with_item)] @effect
(expression_statement . [(assignment) (augmented_assignment) (string) (yield) (ellipsis)]) @plain
((with_item) @plain (#match? @plain "^(self\\.subTest|open|(mock\\.)?patch[\\w.]*)\\("))
((expression_statement) @plain (#match? @plain "^(monkeypatch\\.(setenv|setitem|syspath_prepend)|mocker\\.patch(\\.\\w+)?)\\("))
((expression_statement) @inert
  (#match? @inert "^(print|time\\.sleep|pytest\\.(skip|xfail|importorskip)|self\\.skipTest|(unittest|pytest)\\.main)\\("))
(assert_statement) @assert
((call function: (_) @assert) (#match? @assert "(^|\\.)_?(assert\\w*|expect|raises|warns)$"))
((if_statement "if" @ignore condition: (_) @guard consequence: (block . (_) @ignore @_fails .))
  (#match? @_fails "^(raise (Assertion|SystemExit)|(self|pytest)\\.fail\\()"))
((if_statement consequence: (block (_) @_fails)) @effect
  (#match? @_fails "^(raise\\b|(sys\\.)?exit\\(|(self|pytest)\\.fail\\()") (#not-match? @_fails "SkipTest"))

[(import_statement) (import_from_statement) (future_import_statement)] @ignore
; Naming the value of a `with` is an assignment.
(with_item (as_pattern "as" @ignore alias: (as_pattern_target (identifier)) @ignore))
; The message of an assertion, and the parentheses that a formatter puts around a long expression.
(assert_statement "," @ignore (_) @ignore)
(assert_statement (parenthesized_expression ["(" ")"] @ignore))
(comparison_operator (parenthesized_expression "(" @ignore [(primary_expression) (await)] ")" @ignore))
