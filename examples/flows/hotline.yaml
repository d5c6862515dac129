# A hotline with an order lookup, a queue and voicemail. scenarios.yaml tests it.
# Before applying it, upload the audio files to the application's media library.
accounts:
  - sid: shop
    zone: Asia/Shanghai
    token_env: SHOP_TOKEN
    applications:
      - sid: hotline
    schedules:
      - name: office
        hours: [{ days: [mon, tue, wed, thu, fri], from: "09:00", to: "18:00" }]
        special_days:
          - { from: 2027-02-05, to: 2027-02-11, title: Spring Festival }
          - { from: 2027-02-14, title: Make-up workday, hours: [{ from: "09:00", to: "18:00" }] }
    queues:
      - { name: support, schedule: office, max_wait_s: 120 }
    flows:
      - name: main
        application: hotline
        start: menu
        steps:
          menu:
            menu:
              say: [{ type: voice, content: menu.wav }]
              keys: { "1": order, "0": support }
              otherwise: support
          order:
            collect:
              say: [{ type: voice, content: order.wav }]
              keep_as: order
              next: lookup
              otherwise: support
          lookup:
            ask: { url: "https://example.com/orders", next: [amount], otherwise: support }
          amount:
            hang_up: { say: [{ type: money, content: "{amount}" }] }
          support:
            queue: { queue: support, otherwise: message }
          message:
            voicemail: { say: [{ type: voice, content: message.wav }] }
