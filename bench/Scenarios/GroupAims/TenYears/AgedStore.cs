using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Groups.Tests;
using Hhs.Model.Dag;
using Hhs.Sqlite;

namespace Hhs.Bench.GroupAims;

/// <summary>A node's real SQLite store, which gets the appends and drops of a simulated node. So its file has the free pages of all those years.</summary>
internal sealed class AgedStore : IDisposable
{
    private readonly string _folder;
    private readonly TestNode _source;
    private readonly Entry _create;
    private readonly SqliteJournal _journal;
    private readonly LogMirror _mirror;

    public AgedStore(string folder, TestNode source, Entry create)
    {
        (_folder, _source, _create) = (Directory.CreateDirectory(folder).FullName, source, create);
        _journal = SqliteJournal.Open(FilePath);
        _mirror = new(_journal, create);
    }

    public void Commit() => _mirror.Follow(_source.Store);

    /// <summary>Closes the store, and returns the size of its file, and that of a store which has only the roster.</summary>
    public async Task<(long Whole, long OnlyRoster)> FinishAsync()
    {
        using var onlyRoster = new AgedStore($"{_folder}-roster", _source, _create);
        onlyRoster._mirror.Follow(_source.Store, only: RosterLog.Name);
        Commit();
        return (await MeasureAsync(), await onlyRoster.MeasureAsync());
    }

    /// <summary>Starts a real node on the closed store, with the simulated node's key.</summary>
    public Task<HhsNode> StartAsync() =>
        HhsNode.StartAsync(new() { DataDirectory = _folder, Identity = _source.Secret.Signing, Listen = [new("ws://127.0.0.1:0")] });

    public void Dispose() => _journal.Dispose();

    private string FilePath => Path.Combine(_folder, NodeActor.StoreName);

    // A real node reads the group once, so that the store also has its snapshot.
    private async Task<long> MeasureAsync()
    {
        _journal.Dispose();
        await using (var node = await StartAsync()) await new GroupHandle(await node.FollowAsync(_create.Hash)).StatusAsync();
        return Directory.EnumerateFiles(_folder, $"{NodeActor.StoreName}*").Sum(file => new FileInfo(file).Length);
    }
}
