"""Runs the rules of `_core` over HTTP/1.1. Both clients use this one asyncio implementation."""
