using System.Diagnostics;
using System.Text.Json;
using Hhs.Node.Demo.Nodes;
using Hhs.Node.Output;

namespace Hhs.Node.Demo.Clusters;

/// <summary>One <c>hhs serve</c> of the demo's cluster, and what it says of the cluster.</summary>
internal sealed class ServeProcess(string name, NodePlace place, string configFile) : NodeProcess(name, place.Folder, ["serve", "--config", configFile, "--json"])
{
    /// <summary>Where it is, as <c>hhs cluster status</c> shows it.</summary>
    public string Node => $"127.0.0.1:{place.ClusterPort}";

    /// <summary>Whether it is of the cluster, and can say how that stands.</summary>
    public bool IsUp { get; private set; }

    /// <summary>It was seen up in its cluster.</summary>
    public void SeenUp() => (IsUp, Doing) = (true, "up");

    /// <summary>Has it find the cluster by these from its next start on. As first seed it would make a second cluster if they are slow to answer.</summary>
    public void FindBy(IEnumerable<ServeProcess> others) =>
        File.AppendAllText(place.ConfigFile, $"\nhhs.cluster.seeds = [{string.Join(", ", others.Select(other => $"\"{other.Node}\""))}]\n");

    /// <summary>Starts it; answers when it listens, which is before it is up in its cluster.</summary>
    public override async Task StartAsync(CancellationToken cancel)
    {
        Doing = "starting";
        await base.StartAsync(cancel);
        Doing = "joining";
    }

    public override Task KillAsync()
    {
        (IsUp, Doing) = (false, "killed");
        return base.KillAsync();
    }

    /// <summary>Asks it to leave, with SIGTERM; answers how it ended.</summary>
    public async Task<NodeExit> LeaveAsync(CancellationToken cancel)
    {
        (IsRunning, IsUp, Doing) = (false, false, "leaving");
        var clock = Stopwatch.StartNew();
        using var kill = Process.Start("kill", ["-TERM", $"{Process!.Id}"]);
        await Process.WaitForExitAsync(cancel);
        await EndedAsync();
        Doing = "has left";
        return new(Process.ExitCode, Process.ExitCode == ExitCode.Ok ? "" : Complaints, clock.Elapsed);
    }

    /// <summary>How it sees the cluster; null if it does not say within a few seconds.</summary>
    public async Task<ClusterPicture?> LookAsync(CancellationToken cancel)
    {
        var (code, output, _) = await RunWithinAsync(LookMax, ["cluster", "status"], cancel);
        return code == ExitCode.Ok ? ClusterPicture.Read(output) : null;
    }

    /// <summary>The objects that are at it; null if it does not say within a few seconds.</summary>
    public async Task<IReadOnlyList<string>?> ObjectsAsync(CancellationToken cancel)
    {
        var (code, output, _) = await RunWithinAsync(LookMax, ["cluster", "objects"], cancel);
        return code != ExitCode.Ok ? null : [.. JsonDocument.Parse(output).RootElement.GetProperty("objects").EnumerateArray().Select(id => id.GetString()!)];
    }

    /// <summary>The same, for as long as the caller would wait; the code is null then.</summary>
    public async Task<(int? Code, string Output, string Errors)> RunWithinAsync(TimeSpan patience, IEnumerable<string> arguments, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(patience);
        try
        {
            return await RunAsync(arguments, limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return (null, "", $"{Name} did not answer within {patience.TotalSeconds:0.#} s");
        }
    }

    private static readonly TimeSpan LookMax = TimeSpan.FromSeconds(5);
}
