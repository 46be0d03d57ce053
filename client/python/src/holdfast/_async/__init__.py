"""The typed methods of the client, one module for each family of routes."""
