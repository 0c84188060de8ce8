version: "2"

run:
  timeout: 0 # with empty caches, it first compiles every dependency
  allow-parallel-runners: true # two checkouts on one machine are no reason to fail

formatters:
  enable: [gci, gofmt] # gci only sorts imports; goimports also searches the module cache for missing ones
  settings:
    gci:
      sections: [standard, default, prefix(github.com/parley-chat/parley)]

linters:
  default: standard
  enable:
    - durationcheck
    - errorlint
    - forbidigo
    - gochecknoinits
    - gosec
    - misspell
    - noctx
    - nolintlint
    - revive
    - testifylint
    - unconvert
    - usetesting

  settings:
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.Sleep$
          msg: wait for the thing itself; in a synctest bubble, end the line with "// virtual time"
        - pattern: ^synctest\.Test$
          msg: use clocktest.Bubble, which the race detector survives
        - pattern: ^fmt\.Print(f|ln)?$
          msg: write to the io.Writer or *slog.Logger that was handed in
        - pattern: ^(log\.(Print|Fatal|Panic)(f|ln)?|slog\.(Default|SetDefault|Debug|Info|Warn|Error)(Context)?)$
          msg: use the injected *slog.Logger
    gosec:
      # Only rules that read the syntax. Those that follow data flow are slow, and mostly flag safe conversions.
      includes: [G101, G102, G108, G110, G111, G112, G114, G116, G201, G202, G203, G204, G301, G302, G303, G305, G306,
        G401, G402, G403, G404, G405, G406]
    govet:
      enable-all: true
      disable: [fieldalignment, shadow]
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: exported
          arguments: [disableStutteringCheck, disableChecksOnConstants, disableChecksOnVariables]
        - name: package-comments
        - name: context-as-argument
        - name: error-naming
        - name: error-strings
        - name: indent-error-flow
        - name: receiver-naming
        - name: superfluous-else
        - name: unexported-return
        - name: unreachable-code
        - name: waitgroup-by-value
    staticcheck:
      # Package comments are revive's, and quick fixes mend nothing. The last five compile every dependency to
      # staticcheck's intermediate form.
      checks: [all, -ST1000, -QF*, -S1011, -SA4017, -SA4018, -SA4023, -SA5012]
    testifylint:
      disable: [float-compare] # counters of whole things are exact

  exclusions:
    presets: [std-error-handling]
    rules:
      - linters: [forbidigo]
        text: wait for the thing itself
        source: // virtual time
      # Examples print.
      - linters: [forbidigo]
        text: io\.Writer
        path: _test\.go
      # Tests choose weak randomness on purpose, since a seed repeats a run; they open files and run
      # programs that they have just made.
      - linters: [gosec]
        path: _test\.go
        text: G(101|204|301|302|306|404)
      - linters: [errcheck, noctx]
        path: _test\.go
