//! baresip and Twinkle without a sound card: each sends a tone, and writes what it hears to files.

use std::fs;
use std::io::{PipeWriter, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::{Command, Stdio};

use serde_json::json;
use tempfile::TempDir;

use crate::support::audio::audio_receiver::AudioReceiver;
use crate::support::audio::received_audio::ReceivedAudio;
use crate::support::audio::tone_prompts;
use crate::support::audio::tone_prompts::TonePrompt;
use crate::support::centre::{AgentFixture, SIP_PASSWORD};
use crate::support::ports::Ports;
use crate::support::process::Process;
use crate::support::tenant::ACCOUNT;

/// 20 ms of 16-bit samples at 8 kHz.
const FRAME_BYTES: usize = 320;

/// A running softphone; killed when dropped.
pub(crate) struct Softphone {
    process: Process,
    control: Control,
    folder: TempDir,
    ports: Ports,
}

enum Control {
    Baresip(TcpStream),
    Twinkle(PipeWriter),
}

impl Softphone {
    /// Starts baresip with this line in its `accounts` file.
    pub(crate) async fn baresip(account: &str, hz: u16) -> Self {
        let (folder, ports) = (create_home(hz), Ports::claim());
        let (path, sip, control) = (folder.path(), ports.nth(0), ports.nth(2));
        let config = format!(
            "sip_listen 127.0.0.1:{sip}\nnet_interface 127.0.0.1\nrtp_ports {}\n\
             ctrl_tcp_listen 127.0.0.1:{control}\n\
             audio_source aufile,tone.wav\naudio_player aubridge,none\nsnd_path heard\n\
             module_path /usr/lib/baresip/modules\n\
             module g711.so\nmodule aufile.so\nmodule aubridge.so\nmodule sndfile.so\nmodule srtp.so\n\
             module_app account.so\nmodule_app menu.so\nmodule_app ctrl_tcp.so\n",
            ports.rtp()
        );
        fs::write(path.join("config"), config).unwrap();
        fs::write(path.join("accounts"), format!("{account}\n")).unwrap();
        let mut command = Command::new("baresip");
        command.args(["-4", "-f"]).arg(path).current_dir(path).stdin(Stdio::null());
        let mut process = Process::spawn("baresip", &mut command, &path.join("output"));
        let mut stream = None;
        crate::support::until("baresip accepts commands", || {
            process.assert_running();
            stream = TcpStream::connect(("127.0.0.1", control)).ok();
            stream.is_some()
        })
        .await;
        Self { process, control: Control::Baresip(stream.unwrap()), folder, ports }
    }

    /// Starts Twinkle, which registers as `AGENT.ACCOUNT` with the node's address as its domain.
    pub(crate) fn twinkle(node: SocketAddr, agent: AgentFixture) -> Self {
        let (folder, ports) = (create_home(agent.hz), Ports::claim());
        let (path, user) = (folder.path(), format!("{}.{ACCOUNT}", agent.number));
        let devices = r#"
            pcm.ear { type file; slave.pcm null; file "heard/raw"; truncate false }
            pcm.mic { type file; slave.pcm null; file "/dev/null"; infile "tone.wav" }
        "#;
        let system = format!(
            "dev_ringtone=alsa:null\ndev_speaker=alsa:ear\ndev_mic=alsa:mic\nvalidate_audio_dev=no\n\
             play_ringtone=no\nplay_ringback=no\nsip_port={}\nrtp_port={}\n",
            ports.nth(0),
            ports.other(0)
        );
        // Noise reduction would remove a steady tone.
        let profile = format!(
            "user_name={user}\nuser_domain=127.0.0.1\nauth_name={user}\nauth_pass={SIP_PASSWORD}\n\
             outbound_proxy={node}\nregistrar={node}\nsip_transport=udp\ncodecs=g711a\n\
             speex_dsp_vad=no\nspeex_dsp_agc=no\nspeex_dsp_aec=no\nspeex_dsp_nrd=no\n"
        );
        fs::create_dir(path.join(".twinkle")).unwrap();
        fs::write(path.join(".asoundrc"), devices).unwrap();
        fs::write(path.join(".twinkle/twinkle.sys"), system).unwrap();
        fs::write(path.join(".twinkle/twinkle.cfg"), profile).unwrap();
        let (input, control) = std::io::pipe().unwrap();
        let mut command = Command::new("twinkle-console");
        command.env("HOME", path).current_dir(path).stdin(input);
        let process = Process::spawn("twinkle", &mut command, &path.join("output"));
        Self { process, control: Control::Twinkle(control), folder, ports }
    }

    /// Starts baresip with the account's sid as its domain, and the node as its outbound proxy.
    pub(crate) async fn baresip_at(
        node: SocketAddr,
        (agent, password): (AgentFixture, &str),
        transport: &str,
        answer_mode: &str,
    ) -> Self {
        let account = format!(
            "<sip:{}@{ACCOUNT}>;auth_pass={password};answermode={answer_mode};\
             outbound=\"sip:{node};transport={transport}\"",
            agent.number
        );
        Self::baresip(&account, agent.hz).await
    }

    /// The program's output so far.
    pub(crate) fn output(&self) -> String {
        self.process.output()
    }

    /// The SIP port.
    pub(crate) fn port(&self) -> u16 {
        self.ports.nth(0)
    }

    /// Enters one of the program's own commands.
    pub(crate) fn run(&self, line: &str) {
        match &self.control {
            Control::Baresip(stream) => {
                let (command, params) = line.split_once(' ').unwrap_or((line, ""));
                let request = json!({ "command": command, "params": params }).to_string();
                { stream }.write_all(format!("{}:{request},", request.len()).as_bytes()).unwrap();
            }
            Control::Twinkle(pipe) => writeln!({ pipe }, "{line}").unwrap(),
        }
    }
}

impl AudioReceiver for Softphone {
    fn audio(&self) -> ReceivedAudio {
        // There is one file per media session. baresip also writes what it sends.
        let files = fs::read_dir(self.folder.path().join("heard")).unwrap();
        let mut files: Vec<_> = files.map(|file| file.unwrap().path()).collect();
        files.retain(|file| !file.to_string_lossy().ends_with("-enc.wav"));
        files.sort();
        let bytes: Vec<u8> = files.iter().flat_map(|file| fs::read(file).unwrap()).collect();
        let mut audio = ReceivedAudio::default();
        for (index, frame) in (0..).zip(bytes.chunks_exact(FRAME_BYTES)) {
            let samples = frame.as_chunks().0.iter().copied().map(i16::from_le_bytes);
            audio.push(index * 20_000, samples.collect());
        }
        audio
    }
}

fn create_home(hz: u16) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    // baresip hangs up at the end of the file.
    let tone = TonePrompt { name: "tone.wav", hz, ms: 90_000 };
    tone_prompts::write(&folder.path().join(tone.name), &tone);
    fs::create_dir(folder.path().join("heard")).unwrap();
    folder
}
