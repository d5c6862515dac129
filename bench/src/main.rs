//! Load generators and measuring tools that `cargo xtask bench` starts. Each runs in its own
//! process, so that its CPU use can be measured separately.
//!
//! A program prints one JSON object per line on standard output. It takes commands as lines on
//! standard input, or exits by itself.

mod agents;
mod announcements;
mod bare;
mod bot;
mod bridge;
mod callbacks;
mod callee;
mod callers;
mod captcha;
mod control;
mod customer;
mod engine;
mod latency;
mod poster;
mod receiver;
mod routing;
mod spacing;
mod talker;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

/// The product's allocator, so that the results apply to what is shipped.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[derive(Parser)]
#[command(
    name = "yunling-bench",
    about = "Load generators and measurement tools for `cargo xtask bench`"
)]
struct Cli {
    #[command(subcommand)]
    program: Program,
}

#[derive(Subcommand)]
enum Program {
    /// The engine alone: dials, plays a prompt and hangs up
    Engine(engine::Engine),
    /// The engine alone: dials, bridges and records conversations, and hangs up on command
    Bridge(bridge::Bridge),
    /// One side's media: sends RTP to every source that it receives from, and measures the round
    /// trip
    Talker(talker::Talker),
    /// The callees' media: measures incoming packets and echoes each one
    Callee(callee::Callee),
    /// A customer: sends HTTP requests and receives their callbacks
    Customer(customer::Customer),
    /// A customer and a carrier: measures captcha latency while a batch runs
    Captcha(captcha::Captcha),
    /// A callback receiver
    Receiver(receiver::Receiver),
    /// A bare HTTP client that posts as fast as it can
    Poster(poster::Poster),
    /// A bare loop that sends and receives the packets of a given number of calls
    Bare(bare::Bare),
    /// Inbound callers on the simulated carrier
    Callers(callers::Callers),
    /// The ACD alone: measures routing time
    Routing(routing::Routing),
    /// Agents with CTI connections and phones
    Agents(agents::Agents),
    /// A media stream server that times the audio that it receives, and sends utterances
    Bot(bot::Bot),
    /// The announcement matcher alone: measures its accuracy and CPU cost
    Announcements(announcements::Announcements),
}

fn main() -> ExitCode {
    let outcome = match Cli::parse().program {
        Program::Engine(engine) => engine.run(),
        Program::Bridge(bridge) => bridge.run(),
        Program::Talker(talker) => talker.run(),
        Program::Callee(callee) => callee.run(),
        Program::Customer(customer) => customer.run(),
        Program::Captcha(captcha) => captcha.run(),
        Program::Receiver(receiver) => receiver.run(),
        Program::Poster(poster) => poster.run(),
        Program::Bare(bare) => bare.run(),
        Program::Callers(callers) => callers.run(),
        Program::Routing(routing) => routing.run(),
        Program::Agents(agents) => agents.run(),
        Program::Bot(bot) => bot.run(),
        Program::Announcements(announcements) => announcements.run(),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("yunling-bench: {error:#}");
            ExitCode::FAILURE
        }
    }
}
