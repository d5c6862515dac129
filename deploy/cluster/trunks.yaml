# Trunks behind Kamailio. Each uri is the carrier's port in kamailio/kamailio.cfg.
#     yunling apply -f trunks.yaml

set: trunks

trunks:
  - name: carrier-a
    uri: "sip:10.0.0.10:5071;transport=udp"
    max_calls: 500
    max_cps: 50
    number_format: national
  - name: carrier-b
    uri: "sip:10.0.0.10:5072;transport=udp"
    max_calls: 500
    max_cps: 50
    number_format: national
