using Hhs.BoardApp;

// The server of an app with checked boards. It reads a command from each line, and answers with one line.
await BoardServer.RunAsync(folder: args.Single());
