"""The worker. Its main process speaks the protocol and never imports the application; child processes run functions."""
