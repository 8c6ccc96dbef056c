using System.Collections.Concurrent;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.InAkkaCluster;
using Hhs.Hosting.Tests.Login;
using Hhs.Node.Demo.Clusters;
using Hhs.Peer;

namespace Hhs.Hosting.Tests.Released;

/// <summary>Two instances of an app that followed the previous release's manual are stopped, and started again with this release.</summary>
[Trait("Category", "Long"), Trait("Category", "Compatibility")]
public sealed class ClusterUpgradeTests : IAsyncDisposable
{
    private static readonly string[] Logs = ["a", "b", "c", "d"];
    private readonly DataFolder _folder = new();
    private readonly AppProcess?[] _instances = new AppProcess?[2];
    private readonly int _firstPort = AppProcess.FreePorts(4);
    private readonly ConcurrentDictionary<string, bool> _isAcknowledged = new();
    private readonly int[] _acknowledgedBy = new int[2];
    private PostgresServer? _postgres;

    [Fact(Timeout = Hang.Test)]
    public async Task Each_write_of_the_instances_and_of_a_device_counts_once()
    {
        string released = ReleasedProgram.BoardApp();
        Assert.SkipWhen(PostgresServer.Missing is not null, PostgresServer.Missing ?? "");
        _postgres = PostgresServer.Start();
        await StartAsync(0, released);
        await StartAsync(1, released);
        Stalls.Expect();   // The released instances can miss a greeting while an object moves. The device then reconnects.
        await using var device = new HhsPeer
        {
            Folder = Path.Combine(_folder.Path, "device"), Server = new($"{UrlOf(0)}/sync"), Token = _ => Task.FromResult<string?>("ann"), Warn = _ => { },
        };
        IReplicatedLog<Note>[] copies = [.. Logs.Select(log => device.Log<Note>($"notes/{log}"))];
        foreach (var copy in copies) await copy.CountAsync();
        using var enough = new CancellationTokenSource();
        Task[] writers = [WriteAsync(0, enough.Token), WriteAsync(1, enough.Token), WriteAsync(copies, enough.Token)];

        await BothWriteAsync();
        foreach (var instance in _instances) Assert.Equal(0, await instance!.StopAsync());
        await StartAsync(0, BoardApp.Current);
        await StartAsync(1, BoardApp.Current);
        await BothWriteAsync();
        await enough.CancelAsync();
        await Task.WhenAll(writers);

        string[] acknowledged = [.. _isAcknowledged.Where(write => write.Value).Select(write => write.Key)];
        foreach (var read in new Func<Task<string[]>>[] { () => TitlesAsync(0), () => TitlesAsync(1), () => TitlesAsync(copies) })
        {
            await Eventually.Holds(async () => !acknowledged.Except(await read()).Any(), "each acknowledged write is there");
            Assert.Distinct(await read());
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var instance in _instances.OfType<AppProcess>()) await instance.DisposeAsync();
        _postgres?.Dispose();
        _folder.Dispose();
    }

    private string UrlOf(int instance) => $"http://127.0.0.1:{_firstPort + instance}";

    private async Task StartAsync(int instance, string program)
    {
        if (_instances[instance] is { } former) await former.DisposeAsync();
        _instances[instance] = new(program,
        [
            "instance", $"--urls={UrlOf(instance)}", $"--contentRoot={_folder.Path}",   // The tests' folder has the appsettings.json of a sample.
            "--Hhs:journal:provider=postgresql", $"--Hhs:journal:postgresql:connection-string={_postgres!.ConnectionString}",
            $"--Hhs:identity-file={Path.Combine(_folder.Path, "identity.json")}", $"--Hhs:data-directory={Path.Combine(_folder.Path, $"{instance}")}",
            $"--Hhs:cluster:listen=127.0.0.1:{_firstPort + 2 + instance}", $"--Hhs:cluster:seeds:0=127.0.0.1:{_firstPort + 2}", $"--Hhs:cluster:seeds:1=127.0.0.1:{_firstPort + 3}",
        ]);
        await _instances[instance]!.WhenHealthyAsync(UrlOf(instance));
    }

    private Task BothWriteAsync()
    {
        int[] before = [.. _acknowledgedBy];
        return Eventually.Holds(() => before.Index().All(one => _acknowledgedBy[one.Index] > one.Item + Logs.Length), "both instances take writes");
    }

    private async Task WriteAsync(int instance, CancellationToken enough)
    {
        using var pace = new PeriodicTimer(Pace);
        for (int number = 0; !enough.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); number++)
        {
            string title = $"{instance}-{number}";
            _isAcknowledged[title] = await AppProcess.TrySendAsync(HttpMethod.Post, $"{UrlOf(instance)}/notes/{Logs[number % Logs.Length]}/{title}") is not null;
            if (_isAcknowledged[title]) Interlocked.Increment(ref _acknowledgedBy[instance]);
        }
    }

    private async Task WriteAsync(IReplicatedLog<Note>[] copies, CancellationToken enough)
    {
        using var pace = new PeriodicTimer(Pace);
        for (int number = 0; !enough.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); number++)
        {
            await copies[number % copies.Length].AppendAsync(new Note($"device-{number}"), CancellationToken.None);
            _isAcknowledged[$"device-{number}"] = true;
        }
    }

    private async Task<string[]> TitlesAsync(int instance)
    {
        List<string> titles = [];
        foreach (string log in Logs)
        {
            string? text = null;
            await Eventually.Holds(async () => (text = await AppProcess.TrySendAsync(HttpMethod.Get, $"{UrlOf(instance)}/notes/{log}")) is not null, "the log is read");
            titles.AddRange(JsonSerializer.Deserialize<string[]>(text!)!);
        }
        return [.. titles];
    }

    private static async Task<string[]> TitlesAsync(IReplicatedLog<Note>[] copies) =>
        [.. (await Task.WhenAll(copies.Select(copy => copy.ReadAsync()))).SelectMany(notes => notes).Select(note => note.Item!.Title)];

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(200);

    private sealed record Note(string Title);
}
