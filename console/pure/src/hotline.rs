//! Builds a hotline's flow and the scripts of its prompts from a list of menu options.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// The keys 1 to 9.
pub const MAX_OPTIONS: usize = 9;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hotline {
    pub title: String,
    /// The language of the prompts and step names.
    pub is_english: bool,
    pub options: Vec<MenuOption>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MenuOption {
    pub label: String,
    pub target: Target,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    /// The queue's display name; empty for the option's label.
    Queue(String),
    Voicemail,
    Menu(Vec<MenuOption>),
}

impl MenuOption {
    /// An option that leads to the queue of the same name.
    pub fn new(label: &str) -> Self {
        Self { label: label.to_owned(), target: Target::Queue(String::new()) }
    }

    fn queue(&self) -> Option<&str> {
        let Target::Queue(queue) = &self.target else { return None };
        Some(if queue.is_empty() { &self.label } else { queue })
    }
}

/// What a step says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Prompt {
    pub title: String,
    pub script: String,
}

/// The resources that a flow refers to. Those that are null are left for the user to choose.
pub struct References<'a> {
    /// `None` for a hotline that is always open.
    pub schedule: Option<Value>,
    /// The identifier of the queue with this display name.
    pub queue: &'a dyn Fn(&str) -> Value,
    /// The message item that speaks this script.
    pub audio: &'a dyn Fn(&str) -> Value,
}

impl Hotline {
    /// The options that end in a queue or voicemail, with the keys that reach them.
    pub fn routes(&self) -> Vec<(String, &MenuOption)> {
        let mut routes = Vec::new();
        for (key, option) in (1..).zip(&self.options) {
            match &option.target {
                Target::Menu(options) => routes.extend(
                    (1..).zip(options).map(|(next, option)| (format!("{key}{next}"), option)),
                ),
                _ if self.options.len() == 1 => routes.push((String::new(), option)),
                _ => routes.push((key.to_string(), option)),
            }
        }
        routes
    }

    /// The display names of the queues, each once.
    pub fn queues(&self) -> Vec<&str> {
        let mut queues = Vec::new();
        for queue in self.routes().into_iter().filter_map(|(_, option)| option.queue()) {
            if !queues.contains(&queue) {
                queues.push(queue);
            }
        }
        queues
    }

    pub fn prompts(&self, has_hours: bool) -> Vec<Prompt> {
        let (schedule, unknown) = (has_hours.then_some(Value::Null), &|_: &str| Value::Null);
        self.build(&References { schedule, queue: unknown, audio: unknown }).prompts
    }

    /// The `start` and `steps` of the flow.
    pub fn flow(&self, references: &References) -> Value {
        let start = if references.schedule.is_some() { "hours" } else { "main" };
        json!({ "start": start, "steps": self.build(references).steps })
    }

    /// The message item that has the speech provider read a text.
    pub fn spoken(&self, text: &str) -> Value {
        json!({ "type": "text", "content": text, "lang": self.t("zh", "en") })
    }

    fn t<'a>(&self, zh: &'a str, en: &'a str) -> &'a str {
        if self.is_english { en } else { zh }
    }

    fn build<'a>(&'a self, references: &'a References) -> Builder<'a> {
        let mut flow =
            Builder { hotline: self, references, steps: Map::new(), prompts: Vec::new() };
        let welcome =
            format!("{}{}", self.t("您好，欢迎致电", "Thank you for calling "), self.title);
        let welcome = format!("{}{}", welcome.trim_end(), self.t("。", ". "));
        match self.options.as_slice() {
            [only] if !matches!(only.target, Target::Menu(_)) => {
                let title = self.t("欢迎语", "Welcome");
                let (say, next) = (flow.say(title, &welcome), flow.target(only));
                flow.add("main", title, "play", json!({ "say": say, "next": next }));
            }
            options => flow.menu("main", self.t("主菜单", "Main menu"), welcome.clone(), options),
        }
        if !self.queues().is_empty() {
            let reason = self.t("抱歉，坐席正忙。", "Sorry, all of our agents are busy. ");
            flow.voicemail("busy", self.t("坐席忙留言", "Busy voicemail"), reason);
        }
        if let Some(schedule) = &references.schedule {
            let reason = welcome + self.t("现在是非工作时间。", "We are closed now. ");
            flow.voicemail("closed", self.t("下班留言", "After hours"), &reason);
            let hours = json!({ "schedule": schedule, "open": "main", "closed": "closed" });
            flow.add("hours", self.t("是否工作时间", "Open or closed"), "hours", hours);
        }
        flow
    }
}

struct Builder<'a> {
    hotline: &'a Hotline,
    references: &'a References<'a>,
    steps: Map<String, Value>,
    prompts: Vec<Prompt>,
}

impl Builder<'_> {
    fn add(&mut self, name: &str, title: &str, kind: &str, mut settings: Value) {
        if let Value::Object(fields) = &mut settings {
            fields.retain(|_, value| !value.is_null());
        }
        self.steps.insert(name.to_owned(), json!({ "title": title, kind: settings }));
    }

    fn say(&mut self, title: &str, script: &str) -> Value {
        let script = script.trim_end();
        if self.prompts.iter().all(|prompt| prompt.script != script) {
            self.prompts.push(Prompt { title: title.to_owned(), script: script.to_owned() });
        }
        match (self.references.audio)(script) {
            Value::Null => json!([{ "type": "voice" }]),
            item => json!([item]),
        }
    }

    fn voicemail(&mut self, name: &str, title: &str, reason: &str) {
        let request = self.hotline.t(
            "请在提示音后留言，我们会尽快回电。",
            "Please leave a message after the tone, and we will call you back.",
        );
        let say = self.say(title, &format!("{reason}{request}"));
        self.add(name, title, "voicemail", json!({ "say": say }));
    }

    fn menu(&mut self, name: &str, title: &str, mut script: String, options: &[MenuOption]) {
        let (hotline, mut keys) = (self.hotline, Map::new());
        for (key, MenuOption { label, .. }) in (1..).zip(options) {
            script +=
                hotline.t(&format!("{label}请按 {key}。"), &format!("For {label}, press {key}. "));
        }
        if name != "main" {
            script += hotline.t("返回上级菜单请按星号键。", "To go back, press star.");
            keys.insert("*".to_owned(), json!("main"));
        }
        let say = self.say(title, &script);
        let targets: Vec<_> = options.iter().map(|option| self.target(option)).collect();
        keys.extend((1..).zip(&targets).map(|(key, to)| (key.to_string(), json!(to))));
        // A caller who cannot press keys still reaches a person.
        let default = options.iter().position(|option| option.queue().is_some()).unwrap_or(0);
        let settings = json!({ "say": say, "keys": keys, "otherwise": targets.get(default) });
        self.add(name, title, "menu", settings);
    }

    /// Adds the step of an option, and returns its identifier. This follows the name, not the key,
    /// so that reports stay right when options are reordered.
    fn target(&mut self, option: &MenuOption) -> String {
        let hotline = self.hotline;
        if let Some(queue) = option.queue() {
            let title = format!("{}{queue}", hotline.t("转", "To "));
            let is_taken =
                |name: &str| self.steps.get(name).is_some_and(|step| step["title"] != title);
            let name = crate::identifier(&title, "queue", &is_taken);
            let settings = json!({ "queue": (self.references.queue)(queue), "otherwise": "busy" });
            self.add(&name, &title, "queue", settings);
            name
        } else if let Target::Menu(options) = &option.target {
            let title = format!("{}{}", option.label, hotline.t("菜单", " menu"));
            let name = crate::identifier(&title, "menu", &|name| self.steps.contains_key(name));
            self.menu(&name, &title, String::new(), options);
            name
        } else {
            self.voicemail("message", hotline.t("客户留言", "Take message"), "");
            "message".to_owned()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn option(label: &str, target: Target) -> MenuOption {
        MenuOption { label: label.to_owned(), target }
    }

    fn flow(hotline: &Hotline, schedule: Option<Value>) -> Value {
        let same = &|text: &str| json!(text);
        hotline.flow(&References { schedule, queue: same, audio: same })
    }

    #[test]
    fn every_key_leads_where_its_script_says() {
        let inner = vec![MenuOption::new("报修"), option("退货", Target::Queue("销售".into()))];
        let options = vec![
            option("留言", Target::Voicemail),
            option("售后", Target::Menu(inner)),
            MenuOption::new("销售"),
        ];
        let hotline = Hotline { title: "热线".into(), is_english: false, options };
        let flow = flow(&hotline, Some(json!("office")));
        let step = |name: &Value| &flow["steps"][name.as_str().expect("a link")];
        let main = &step(&step(&flow["start"])["hours"]["open"])["menu"];
        assert_eq!(main["say"][0], "您好，欢迎致电热线。留言请按 1。售后请按 2。销售请按 3。");
        assert_eq!(main["otherwise"], main["keys"]["3"]);
        let inner = &step(&main["keys"]["2"])["menu"];
        assert_eq!(step(&inner["keys"]["1"])["queue"]["queue"], "报修");
        assert_eq!(inner["keys"]["2"], main["keys"]["3"]);
        assert_eq!(inner["keys"]["*"], "main");
        assert_eq!(hotline.queues(), ["报修", "销售"]);
        let keys: Vec<_> = hotline.routes().into_iter().map(|(keys, _)| keys).collect();
        assert_eq!(keys, ["1", "21", "22", "3"]);
        assert_eq!((hotline.prompts(true).len(), hotline.prompts(false).len()), (5, 4));
    }

    #[test]
    fn a_single_option_needs_no_menu_and_leaves_no_step_unreachable() {
        for (target, count) in [(Target::Voicemail, 2), (Target::Queue("main".into()), 3)] {
            let options = vec![option("Help", target)];
            let flow = flow(&Hotline { is_english: true, options, ..Hotline::default() }, None);
            assert_eq!(flow["steps"]["main"]["play"]["say"][0], "Thank you for calling.");
            assert_eq!(flow["steps"].as_object().map(Map::len), Some(count));
        }
    }
}
