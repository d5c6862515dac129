//! QR codes.

use leptos::prelude::*;
use qrcodegen::{QrCode, QrCodeEcc};

/// The text as a QR code, always dark on light.
pub fn qr(text: &str) -> AnyView {
    let Ok(code) = QrCode::encode_text(text, QrCodeEcc::Medium) else { return ().into_any() };
    let size = code.size();
    let dots = (0..size).flat_map(|y| (0..size).map(move |x| (x, y)));
    let path: String = dots
        .filter(|(x, y)| code.get_module(*x, *y))
        .map(|(x, y)| format!("M{x} {y}h1v1h-1z"))
        .collect();
    let view_box = format!("-4 -4 {0} {0}", size + 8);
    view! { <svg class="qr" viewBox=view_box shape-rendering="crispEdges" aria-hidden="true"><path d=path/></svg> }.into_any()
}
