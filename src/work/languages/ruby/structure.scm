[(class name: (_) @name) (module name: (_) @name)] @group
[(method name: (_) @name) (singleton_method object: (_) @signature name: (_) @name)] @function
((call method: (_) @_call arguments: (argument_list . (string) @name) block: (_)) @function (#any-of? @_call "it" "test"))
((call method: (_) @_call arguments: (argument_list . (_) @name) block: (_)) @group @repeats
  (#any-of? @_call "describe" "context"))
((call !receiver method: (_) @_call) @import (#any-of? @_call "require" "require_relative"))
(assignment left: (_) @name) @variable
(assignment left: (constant) right: [(integer) (float) (string)]) @constant
(pair key: (_) @name value: (_) @content) @label
