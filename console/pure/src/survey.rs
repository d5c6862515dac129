//! The template of a satisfaction survey. It plays only built-in phrases.

use serde_json::{Value, json};

/// In the order of their keys in the phrase `survey-menu`.
const RATINGS: [(u8, &str, &str); 5] = [
    (5, "非常满意", "Very satisfied"),
    (4, "满意", "Satisfied"),
    (3, "一般", "Neutral"),
    (2, "不满意", "Dissatisfied"),
    (1, "非常不满意", "Very dissatisfied"),
];

/// Returns the flow's `start` and `steps`.
pub fn template(is_english: bool) -> Value {
    let t = |zh, en| if is_english { en } else { zh };
    let say =
        |phrase: &str| json!([{ "type": "phrase", "content": phrase, "lang": t("zh", "en") }]);
    let end = |title: &str, phrase| json!({ "title": title, "hang_up": { "say": say(phrase) } });
    let mut steps = json!({
        "question": {
            "title": t("邀请评价", "Question"),
            "menu": { "say": say("survey-menu"), "wrong_key": say("invalid-choice"), "otherwise": "goodbye" },
        },
        "thanks": end(t("感谢评价", "Thanks"), "survey-thanks"),
        "goodbye": end(t("未评价", "No rating"), "goodbye"),
    });
    for ((score, zh, en), key) in RATINGS.into_iter().zip(1..) {
        let (name, label) = (format!("score_{score}"), t(zh, en));
        steps["question"]["menu"]["keys"][key.to_string()] = json!(name);
        steps[name] =
            json!({ "title": label, "rate": { "score": score, "label": label, "next": "thanks" } });
    }
    json!({ "start": "question", "steps": steps })
}

pub fn has_rate_step(flow: &Value) -> bool {
    flow["steps"].as_object().into_iter().flatten().any(|(_, step)| step["rate"].is_object())
}

#[cfg(test)]
mod tests {
    use super::{has_rate_step, template};

    #[test]
    fn key_one_is_the_best_score_as_the_phrase_says() {
        let flow = template(false);
        let steps = &flow["steps"];
        for (key, score, label) in [("1", 5, "非常满意"), ("5", 1, "非常不满意")] {
            let step = steps["question"]["menu"]["keys"][key].as_str().expect("the key is linked");
            assert_eq!(steps[step]["rate"]["score"], score);
            assert_eq!(steps[step]["rate"]["label"], label);
        }
        assert!(has_rate_step(&flow));
    }
}
