"""Runs the rules of `_core` over httpx. Both clients use this one asyncio implementation."""
