# A satisfaction survey after each call of a queue. It needs no audio files and no text to speech.
# For English, add `lang: en` to each phrase.
accounts:
  - sid: shop
    token_env: SHOP_TOKEN
    queues:
      - { name: support, survey: survey }
    flows:
      - name: survey
        title: 满意度评价
        start: question
        steps:
          question:
            menu:
              say: [{ type: phrase, content: survey-menu }]
              wrong_key: [{ type: phrase, content: invalid-choice }]
              keys: { "1": score_5, "2": score_4, "3": score_3, "4": score_2, "5": score_1 }
              otherwise: goodbye
          score_5: { rate: { score: 5, label: 非常满意, next: thanks } }
          score_4: { rate: { score: 4, label: 满意, next: thanks } }
          score_3: { rate: { score: 3, label: 一般, next: thanks } }
          score_2: { rate: { score: 2, label: 不满意, next: thanks } }
          score_1: { rate: { score: 1, label: 非常不满意, next: thanks } }
          thanks:
            hang_up: { say: [{ type: phrase, content: survey-thanks }] }
          goodbye:
            hang_up: { say: [{ type: phrase, content: goodbye }] }
