; xUnit, NUnit and MSTest
(method_declaration name: (_) @name) @function
(class_declaration name: (_) @name) @scope
((attribute) @makes_test (#match? @makes_test "^(\\w+\\.)*(\\w*(Fact|Theory|TestMethod)|Test|TestCase(Source)?)\\b"))

(preproc_if condition: (_) @condition @skip) @scope
((attribute) @skip (#match? @skip "^(Ignore|Explicit)|\\b(Skip|Ignore)\\s*="))
((expression_statement) @skip @ignore (#match? @skip "^(Assert\\.(Ignore|Inconclusive|Pass|Skip)|Skip\\.If)"))

[(compilation_unit) (block) (declaration_list)] @block
(invocation_expression) @call
[(expression_statement) (throw_statement)] @effect
(expression_statement (assignment_expression)) @plain
((expression_statement) @inert (#match? @inert "^Console\\.Write"))
((invocation_expression function: (_) @assert) (#match? @assert "^\\w*Assert|\\.Should\\w*$"))

(using_directive) @ignore
