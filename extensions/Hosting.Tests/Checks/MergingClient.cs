using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A modified client, which puts valid entries with costly merges directly into its store, and then syncs them.</summary>
/// <remarks>It writes many branches, merges random groups of them, and merges each pair of groups. No two of those merges can share their clocks.</remarks>
internal sealed class MergingClient(string user, string name)
{
    private readonly MemoryJournal _journal = new();
    private readonly List<Entry> _entries = [];
    private ReplicatedObject _target = null!;
    private SecretKey _key = null!;
    private Literal.Map _lastWrite = null!;

    /// <summary>The token, if the server is no <see cref="TeamServer"/> of this process.</summary>
    public string? Token { get; init; }

    public ContentHash Id => _target.Scope.Id;

    /// <summary>The merges of two groups.</summary>
    public List<ContentHash> Merges { get; } = [];

    /// <summary>Saves one ordinary write, and builds the entries on top of it.</summary>
    public async Task PrepareAsync(TeamServer server, Func<UserDevice, Task> write, int branches, int groups)
    {
        await using (var device = await ConnectAsync(server))
        {
            await write(device);
            await device.SavedAsync(name);
            await device.LeaveAsync();
            await device.Peer.Loop.InvokeAsync(() => Build(device, branches, groups));
        }
        _journal.Append([new(Id, [.. _entries.Select(entry => new JournalEntry(entry.Header, JsonText.Write(entry.Payload), default))])]);
    }

    public async Task<UserDevice> ConnectAsync(TeamServer server)
    {
        var device = await UserDevice.LogInAsync(server, user, _journal, Token);
        await device.Peer.Login.OpenAsync(name, default);
        return device;
    }

    /// <summary>Uploads the entries until the server says that it takes no more.</summary>
    public async Task UploadUntilRefusedAsync(TeamServer server)
    {
        await using var device = await ConnectAsync(server);
        await Eventually.Holds(() => device.Heard.OfType<LoginMessage.Trouble>().Any(IsRefusal), "the server refuses the merges");

        bool IsRefusal(LoginMessage.Trouble trouble) => trouble.Name == name && trouble.Why.Contains("limit for merging", StringComparison.Ordinal);
    }

    /// <summary>Uploads the entries until the server has them all.</summary>
    public async Task UploadAsync(TeamServer server)
    {
        await using var device = await ConnectAsync(server);
        await Eventually.Holds(() => CountMergesIn(server.Node.Journal) == Merges.Count, "the server has all merges");
    }

    public int CountMergesIn(IJournal journal) => Merges.Count(merge => journal.Contains(Id, merge));

    private void Build(UserDevice device, int branches, int groups)
    {
        (_target, _key) = (device.Peer.Replicas.GetOrOpen(device.IdOf(name)).Object!, device.Peer.Identity);
        var payloads = Enumerable.Range(0, _target.Scope.Log.Count).Select(_target.Scope.PayloadOf);
        _lastWrite = payloads.Last(payload => payload.Text(SignedPayload.Author) == $"{_key.KeyId}");
        var start = _target.Scope.Log.Frontier;
        ContentHash[] tips = [.. Enumerable.Range(0, branches).Select(_ => Add(start))];
        var random = new Random(1);
        var merged = new List<ContentHash>();
        for (int i = 0; i < groups; i++)
        {
            random.Shuffle(tips);
            merged.Add(Add(Position.Of(tips[..(branches / 4)])));
        }
        for (int i = 0; i < groups; i++) Merges.AddRange(merged[..i].Select(other => Add(Position.Of([other, merged[i]]))));
    }

    private ContentHash Add(Position predecessors)
    {
        var card = Literal.Map.Of(("title", "merged"));
        var operation = _target switch
        {
            ReplicatedRecord => RecordPayloads.Set(($"{user}{_entries.Count}/", card)),
            ReplicatedLog => LogPayloads.Append(card),
            _ => GuardedObject.WithoutEnvelope(_lastWrite),
        };
        var payload = BoundSignature.Sign(operation.With(GuardedObject.Nonce, $"{_entries.Count}"), _key, _target.Scope, _target.TypeId, predecessors);
        _entries.Add(Entry.Make(payload, predecessors));
        return _entries[^1].Hash;
    }
}
