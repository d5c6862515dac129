          - { name: menu.wav, file: ./media/menu.wav }
          - { name: position.wav, file: ./media/position.wav }
          - { name: message.wav, file: ./media/message.wav }
    inbound_numbers:
      - { number: "$NUMBER", name: Hotline, application: "$APP", to: { flow: hotline } }
    flows:
      - name: hotline
        title: 客服热线
        application: "$APP"
        start: menu
        steps:
          menu:
            title: 主菜单
            menu:
              say: [{ type: voice, content: menu.wav }]
              keys: { "1": sales, "2": support, "3": message }
              otherwise: goodbye
          sales: { title: 转销售, queue: { queue: sales, otherwise: message } }
          support: { title: 转售后, queue: { queue: support, otherwise: message } }
          message: { title: 客户留言, voicemail: { say: [{ type: voice, content: message.wav }], max_s: 10, next: goodbye } }
          goodbye: { title: 结束语, hang_up: { say: [{ type: voice, content: prompt3.wav }] } }
    queues:
      - name: sales
        title: 销售
        application: "$APP"
        max_wait_s: 60
        wrap_up_s: 5
        dispositions: [已成交, 待跟进, 无意向]
        announcements:
          - after_s: 5
            every_s: 20
            say: [{ type: voice, content: position.wav }, { type: number, content: "{position}" }]
      - { name: support, title: 售后, max_wait_s: 60, same_agent_days: 7 }
    agents:
      # 1001 answers in the browser. The others are phones on the simulated carrier.
      - { number: "1001", user: $OWNER, password: "$PASSWORD", sip_password: "$PASSWORD", queues: { sales: 1 } }
      - { number: "1002", password: "$PASSWORD", phone: pstn, pstn_number: "13900100050", reached_off_duty: true, queues: { sales: 2, support: 1 } }
      - { number: "1003", password: "$PASSWORD", phone: pstn, pstn_number: "13900200050", reached_off_duty: true, queues: { support: 1 } }
