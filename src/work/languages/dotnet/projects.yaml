a solution beside the settings of a Python tool:
  files: {Shop.sln: "", tox.ini: ""}
  expect: {language: "C#", check: dotnet test}
