# Generated from holdfast/_async/__init__.py. Do not edit: run scripts/sdk-python generate.
"""The typed methods of the client, one module for each family of routes."""
