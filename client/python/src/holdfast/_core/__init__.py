"""The protocol rules, without I/O: requests, routing, retries and stream positions."""
