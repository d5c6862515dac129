# yunling flow test -f examples/flows/hotline.yaml examples/flows/scenarios.yaml
scenarios:
  - name: Key 0 reaches support on a make-up workday
    flow: main
    at: 2027-02-14T10:00:00+08:00
    inputs: [{ keys: "0" }]
    expect: { state: queue, target: support }

  - name: A holiday goes to voicemail
    flow: main
    at: 2027-02-08T10:00:00+08:00
    inputs: [{ keys: "0" }]
    expect: { state: voicemail, said: [menu.wav, message.wav] }

  - name: An order number can be typed ahead
    flow: main
    at: 2027-01-04T10:00:00+08:00
    caller: "13800100001"
    inputs:
      - keys: "18731#"
      - reply: { keep: { amount: "12.56" } }
    expect:
      state: ended
      variables: { order: "8731" }
      said: [menu.wav, order.wav, "12.56"]

  - name: A failed lookup goes to support
    flow: main
    at: 2027-01-04T10:00:00+08:00
    inputs: [{ keys: "1" }, { keys: "8731#" }, { fail: error }]
    expect: { steps: [menu, order, lookup, support] }

  - name: A caller who presses nothing and waits too long can leave a message
    flow: main
    at: 2027-01-04T10:00:00+08:00
    inputs: [{ timeout: true }, { timeout: true }, { fail: late }]
    expect: { state: voicemail }
