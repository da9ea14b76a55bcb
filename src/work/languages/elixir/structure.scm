((call target: (_) @_call (arguments . (_) @name)) @group (#any-of? @_call "defmodule" "describe"))
((call target: (_) @_call (arguments . (string) @name)) @function (#eq? @_call "test"))
; The clauses of a function share its name.
((call target: (_) @_call
  (arguments . [(identifier) @name (call target: (_) @name) (binary_operator left: (call target: (_) @name))])) @function
  (#any-of? @_call "def" "defp"))
((call target: (_) @_call (arguments . (_) @signature)) @function @clause (#any-of? @_call "def" "defp"))
((call target: (_) @_call) @import (#any-of? @_call "alias" "import" "require"))
((unary_operator) @decorator @plain (#match? @decorator "^@(?:doc|spec|impl|tag) "))
((unary_operator) @inert (#match? @inert "^@(?:doc|moduledoc|spec|type) "))
(pair key: (_) @name value: (_) @content) @label
