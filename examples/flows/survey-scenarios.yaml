# yunling flow test -f examples/flows/survey.yaml examples/flows/survey-scenarios.yaml
scenarios:
  - name: Key 1 is the best score
    flow: survey
    at: 2027-01-04T10:00:00+08:00
    inputs: [{ keys: "1" }]
    expect: { steps: [question, score_5, thanks], said: [survey-menu, survey-thanks] }

  - name: A customer who presses nothing is asked twice
    flow: survey
    at: 2027-01-04T10:00:00+08:00
    inputs: [{ timeout: true }, { timeout: true }]
    expect: { state: ended, said: [survey-menu, survey-menu, goodbye] }
