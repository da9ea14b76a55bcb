((if_statement condition: (_) @_if) @unmeasured (#match? @_if "^__name__ *== *.__main__.$"))
([(pass_statement) (expression_statement) (raise_statement)] @unmeasured
  (#match? @unmeasured "^(?:pass$|[.]{3}$|raise NotImplementedError)"))
