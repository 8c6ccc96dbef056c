using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.CipherProgram;

// An app with the SQLite3MC bundle. It sets no provider, as a real app need not. Arguments: its temporary folder, then its relays.
// It reads a command from each line, and answers with one line. Tabs separate the words of a command.
Environment.SetEnvironmentVariable(OperatingSystem.IsWindows() ? "TMP" : "TMPDIR", args[0]);
await using var app = new KeyedApp(args[1..]);
while (Console.ReadLine() is { } line)
{
    try
    {
        Console.WriteLine(line.Split('\t') switch
        {
            ["change", var folder, var key, var old] => await app.OpenAsync(folder, key, old),
            ["change-and-dispose", var folder, var key, var old] => await app.ChangeAndDisposeAsync(folder, key, old),
            ["change-and-pause", var folder, var key, var old, var step] => await app.ChangeAndPauseAsync(folder, key, old, int.Parse(step, null)),
            ["close"] => await app.CloseAsync(),
            ["download", var invitation] => await app.DownloadAsync(invitation),
            ["erase"] => new StoreFileAccess(app.Peer).EraseLargestObject(),
            ["fill", var text, var count] => await app.FillAsync(text, int.Parse(count, null)),
            ["id"] => $"{app.Peer.KeyId}",
            ["open", var folder, var key] => await app.OpenAsync(folder, key),
            ["other-open", var library] => OtherSqlite.Open(library),
            ["other-write"] => OtherSqlite.Write(),
            ["pid"] => $"{Environment.ProcessId}",
            ["post", var key] => await new TownCommands(app.Peer).PostAsync(key),
            ["read"] => await app.ReadAsync(),
            ["samples"] => new StoreFileAccess(app.Peer).Samples(),
            ["spill"] => new StoreFileAccess(app.Peer).SpillAndPause(),
            ["town"] => await new TownCommands(app.Peer).DescribeAsync(),
            ["upload", var text, var kind] => await app.UploadAsync(text, kind),
            ["vacuum", var copy] => new StoreFileAccess(app.Peer).Vacuum(copy),
            _ => $"no such command: {line}",
        });
    }
    catch (Exception refused) when (refused is HhsException or JournalException)
    {
        Console.WriteLine($"refused {(refused as JournalException)?.Fault}: {refused.ToString().ReplaceLineEndings(" ")}");
    }
}
