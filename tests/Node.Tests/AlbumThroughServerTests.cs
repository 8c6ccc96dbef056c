using System.Text.Json;

namespace Hhs.Node.Tests;

/// <summary>Ann's photos and two videos reach Bob through a server that loses its disk, with the real executable on a slow line.</summary>
/// <remarks>Ann is off whenever she has been told that the server has a file. So a "synced" that comes too early leaves Bob without it.</remarks>
[Trait("Category", "Long")]
public sealed class AlbumThroughServerTests : IAsyncDisposable
{
    private readonly DataFolder _ann = new(), _bob = new(), _server = new(), _backup = new(), _sent = new(), _saved = new();
    private HhsProcess? _serving;
    private string _config = "", _key = "";

    [Theory(Timeout = Hang.Test)]
    [InlineData("relay")]
    [InlineData("serve")]
    [Trait("Category", "Release")]
    public Task A_small_album_reaches_another_device_through_a_server_that_loses_its_disk(string server) =>
        PassAsync(server, photos: 10, videoBytes: 600_000, fetchMax: 200_000, bytesPerSecond: 2_000_000);

    [Theory(Timeout = Hang.Test), Trait("Category", "Release"), Trait("Category", "Soak")]
    [InlineData("relay")]
    [InlineData("serve")]
    public Task Two_hundred_photos_and_two_videos_of_50_MB_reach_another_device_through_a_server_that_loses_its_disk(string server) =>
        PassAsync(server, photos: 200, videoBytes: 50_000_000, fetchMax: 10 << 20, bytesPerSecond: 2_000_000);

    public async ValueTask DisposeAsync()
    {
        if (_serving is not null) await _serving.DisposeAsync();
        foreach (var folder in (DataFolder[])[_ann, _bob, _server, _backup, _sent, _saved]) folder.Dispose();
    }

    private async Task PassAsync(string server, int photos, int videoBytes, int fetchMax, int bytesPerSecond)
    {
        bool isHub = server == "serve";
        _config = _ann.Write("test.conf", $$"""
            hhs.attachments { fetch-max = {{fetchMax}}, free-min = 0 }   # the machine's disk may be nearly full
            hhs.objects.fetch-timeout = {{Hang.Wait.TotalSeconds}}s
            """);
        string[] files = [.. Enumerable.Range(0, photos + 2).Select(i => i < photos ? Write($"{i}.jpg", PhotoBytes + i) : Write($"{i}.mp4", videoBytes + i))];
        // A hub hosts only what its operator has given it. So its backup has the empty album, and a relay's has only the key.
        string album = await (isHub ? _server : _ann).CreateSetAsync("album");
        _key = (await _server.HhsAsync("id", "--json")).Json[0].GetProperty("keyId").GetString()!;
        Copy(_server, _backup);
        await using var line = new ThrottledLine(bytesPerSecond);
        await StartAsync(server, line);
        string[] peer = ["--peer", $"{_key}@ws://127.0.0.1:{line.Port}"];
        string[] join = ["join", album, "--name", "album", "--until-synced", "--timeout", $"{Hang.Wait.TotalSeconds}", .. peer];
        string[] fetch = ["fetch", "album", "--all", "--to", _saved.Path, .. peer];

        if (isHub) await SyncAsync(_ann, join, onlyHere: 0);
        Assert.Equal(0, (await _ann.HhsAsync(["add", "album", "--file", .. files])).Code);
        await LoseDiskAsync(server, line, afterBytes: photos * PhotoBytes * 2 / 3, () => SyncAsync(_ann, join, onlyHere: isHub ? 2 : 0));

        await SyncAsync(_bob, join, onlyHere: 0);
        var listed = (await _bob.HhsAsync("attachments", "album", "--json")).Json;
        Assert.Equal(photos, listed.Count(file => file.GetProperty("here").GetInt64() == file.GetProperty("size").GetInt64()));

        await using var online = isHub ? _ann.Start(["serve", "--config", _config, .. peer]) : null;
        if (isHub) await LoseDiskAsync(server, line, afterBytes: videoBytes, () => RepeatAsync(_bob, fetch, _ => true));
        else await RepeatAsync(_bob, fetch, _ => true);
        Assert.All(files, file =>
            Assert.True(File.ReadAllBytes(file).SequenceEqual(File.ReadAllBytes(Path.Combine(_saved.Path, Path.GetFileName(file)))), file));
    }

    private async Task LoseDiskAsync(string server, ThrottledLine line, long afterBytes, Func<Task> transfer)
    {
        var cut = line.CutAfterAsync(afterBytes);
        var running = transfer();
        await await Task.WhenAny(cut, running);
        Assert.True(cut.IsCompleted, "the transfer has ended before its bytes were sent");
        await _serving!.DisposeAsync();
        _serving = null;
        Directory.Delete(_server.Path, recursive: true);
        Copy(_backup, _server);
        await StartAsync(server, line);
        await running;
    }

    private async Task StartAsync(string server, ThrottledLine line)
    {
        _serving = _server.Start(server, "--listen", "ws://127.0.0.1:0", "--json", "--config", _config);
        string address = JsonElement.Parse(await _serving.LineWithAsync("listening")).GetProperty("addresses")[0].GetString()!;
        _ = _serving.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
        line.LeadTo(new Uri(address.Split('@')[1]).Port);
    }

    // Until the only warning is that of files which no peer takes.
    private Task SyncAsync(DataFolder device, string[] join, int onlyHere) => RepeatAsync(device, join, outcome =>
    {
        bool warns = outcome.Json[^1].TryGetProperty("attachments", out var left);
        int count = warns ? left.EnumerateObject().Sum(kind => kind.Value.GetInt32()) : 0;
        Assert.True(count >= onlyHere, "'synced' was said without a word about the videos");
        return count == onlyHere;
    });

    // A command that has lost its connection asks to be repeated.
    private async Task RepeatAsync(DataFolder device, string[] command, Func<HhsProcess.Outcome, bool> isDone)
    {
        for (int tries = 1; ; tries++)
        {
            var outcome = await HhsProcess.RunAsync([.. command, "--json", "--config", _config, "--data", device.Path]);
            TestContext.Current.TestOutputHelper?.WriteLine($"{command[0]}: {outcome.Code} {outcome.Errors}");
            bool hasLeftFiles = outcome is { Code: 6, Json: [.., var last] } && last.TryGetProperty("attachments", out _);
            if ((outcome.Code == 0 || hasLeftFiles) && isDone(outcome)) return;
            Assert.True(tries < TriesMax, outcome.Output + outcome.Errors);
        }
    }

    private string Write(string name, int size)
    {
        byte[] bytes = new byte[size];
        new Random(size).NextBytes(bytes);
        File.WriteAllBytes(Path.Combine(_sent.Path, name), bytes);
        return Path.Combine(_sent.Path, name);
    }

    private static void Copy(DataFolder from, DataFolder to)
    {
        Directory.CreateDirectory(to.Path);
        foreach (string file in Directory.GetFiles(from.Path)) File.Copy(file, Path.Combine(to.Path, Path.GetFileName(file)));
    }

    private const int PhotoBytes = 100_000;
    private const int TriesMax = 30;
}
