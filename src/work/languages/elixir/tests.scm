; ExUnit
((call target: (identifier) @_callee (arguments . (string) @name)) @test.if_asserts (#any-of? @_callee "test" "property"))
((call target: (identifier) @_callee (arguments . (string) @name)) @scope @for_tests (#eq? @_callee "describe"))
((unary_operator) @attribute (#match? @attribute "^@tag\\b"))
(source) @product

((call target: (identifier) @_callee (arguments) @condition) @scope (#any-of? @_callee "if" "unless"))
((unary_operator) @skip (#match? @skip "^@(describe)?tag\\b.*\\bskip"))
((unary_operator) @skip.file (#match? @skip.file "^@moduletag\\b.*\\bskip"))

[(source) (do_block) (body)] @block
; A match asserts, unless it only binds a name.
[(call) (binary_operator)] @call
(binary_operator left: (identifier) operator: "=") @plain
((call target: (identifier) @_callee (do_block)) @plain (#match? @_callee "^(def\\w*|setup\\w*|for)$"))
((call target: (identifier) @assert) (#match? @assert "^(assert|refute)"))

((call target: (identifier) @_callee) @ignore (#any-of? @_callee "alias" "import" "require" "use"))
