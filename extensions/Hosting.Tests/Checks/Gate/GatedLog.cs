using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Objects;
using Hhs.Login;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A server's log of texts with a check. The test plays the driver and the app, so it decides the order of all events.</summary>
internal sealed class GatedLog : IObjectCheck, IAdditionsCheck, IWritePreview, IForeignObjects, IDisposable
{
    public static readonly SecretKey Server = NewKey(), Ann = NewKey(), Bob = NewKey();

    private readonly LocalObject _permissions;
    private readonly ContentHash _id;
    private readonly List<ObjectEffect.Await> _awaited = [];
    private TaskCompletionSource<IReadOnlyList<ItemRefusal>>? _answer;
    private TaskCompletionSource<int>? _applied;

    /// <summary>The appended text, and the number of times that the log already has it.</summary>
    private sealed record Appended(string Key, int Before) : IProposedChange;

    private sealed class Forecast(GatedLog log) : IWriteForecast
    {
        private readonly List<string> _assumed = [];
        private Appended _last = new("", 0);

        public ProposedWrite Preview(Entry entry, bool mayBeUndo)
        {
            _last = (Appended)log.Of(log.Target, entry).Changes[0];
            return new([_last with { Before = _last.Before + _assumed.Count(text => text == _last.Key) }], []);
        }

        public ProposedWrite PreviewAlone() => new([_last], []);

        public void Assume(IReadOnlyList<ItemRefusal>? refusals)
        {
            if (refusals is []) _assumed.Add(_last.Key);
        }
    }

    public GatedLog()
    {
        const string Write = WriterMessages.Permission;
        var rights = new Dictionary<string, string[]> { [Write] = [] };
        var permissions = CreateEntry(CapabilityPayloads.Create(CapabilityType.Ours, "", [Server.PublicKey], rights));
        _permissions = Load(permissions.Hash);
        _permissions.Judge([permissions]);
        var rules = new AuthorityRules($"{permissions.Hash}", new Dictionary<string, string> { [AuthorityRules.All] = Write }, [], RefAdvanceCreators: true);
        var create = CreateEntry(rules.WriteTo(LogPayloads.Create("log")));
        _id = create.Hash;
        Restart();
        Machine.Create(new(create), caller: null);
        foreach (var key in new[] { Ann, Bob }) ChangeRights(new CapabilityMessages.AddIdentity(key.PublicKey), new CapabilityMessages.Grant(key.KeyId, Write));
    }

    public FaultyJournal Journal { get; } = new();

    public ObjectMachine Machine { get; private set; }

    public List<ObjectEffect> Effects { get; } = [];

    /// <summary>The texts that the app was asked about.</summary>
    public List<string> Asked { get; } = [];

    /// <summary>The texts of each run that the app was asked to apply. A text that begins with a plus counts as an addition.</summary>
    public List<string[]> Runs { get; } = [];

    public List<(KeyId Device, RefusalRound Round)> Sent { get; } = [];

    public List<(KeyId Device, ContentHash Entry)> Held { get; } = [];

    public bool HasPermissions { get; set; } = true;

    public bool MayReadOtherCollections { get; set; }

    public TimeSpan Now { get; set; }

    public IEnumerable<ObjectProtocol.Judged> Results => Effects.OfType<ObjectEffect.Gossip>().Select(gossip => gossip.Judged);

    /// <summary>The admitted texts, stored or not.</summary>
    public string[] Texts => [.. Enumerable.Range(0, Target.Scope.Log.Count).Select(entry => Target.Scope.PayloadOf(entry).Text("value")).OfType<string>()];

    IWritePreview IObjectCheck.Preview => this;

    IAdditionsCheck IObjectCheck.Additions => this;

    private ReplicatedObject Target => Machine.Local.Replica.Object!;

    /// <summary>Loads the object from the store again.</summary>
    [MemberNotNull(nameof(Machine))]
    public void Restart(FindChecks? checks = null, Action? requireOwnership = null)
    {
        var setup = new ObjectMachineSetup(this, Server, SystemRandom.Instance, () => Now);
        checks ??= context => new ServerChecks(context, new(this));
        Machine = new(Load(_id), setup with { Checks = checks, RequireOwnership = requireOwnership }, effect =>
        {
            Effects.Add(effect);
            if (effect is ObjectEffect.Await awaited) _awaited.Add(awaited);
        });
    }

    /// <summary>Returns a chain of entries on top of the server's heads.</summary>
    public Entry[] Chain(SecretKey author, params string[] texts) => Chain(author, Target.Scope.Log.Frontier, texts);

    public Entry[] Chain(SecretKey author, Position heads, params string[] texts) => [.. texts.Select(text =>
    {
        var operation = Literal.Map.Of(("action", "append"), ("value", text));
        var entry = Received(BoundSignature.Sign(operation, author, Target.Scope, Target.TypeId, heads), heads);
        heads = Position.Of(entry.Hash);
        return entry;
    })];

    /// <summary>Returns an entry as the sync reads it from a message.</summary>
    public static Entry Received(Literal.Map payload, Position heads) =>
        Entry.TryRead(JsonText.Write(payload), heads, Spelling.Ours, out var entry, out var why) ? entry : throw new ArgumentException(why.Detail);

    public void Offer(SecretKey device, params Entry[] entries) => Machine.Judge(entries, from: "sync", sender: device.KeyId);

    /// <summary>Offers entries after verifying their signatures together, as a node does for a backlog.</summary>
    public void OfferVerified(SecretKey device, params Entry[] entries)
    {
        var claims = entries.Select(entry => Target.SignatureOf((Literal.Map)entry.Payload, entry.Header.PrevEntryHashes)!);
        Target.Scope.VerifiedSignatures.Own = null;
        Target.Scope.VerifiedSignatures.Set(SignatureClaim.Verify([.. claims]));
        Offer(device, entries);
    }

    /// <summary>Ends the call for a run, of which the app has applied so many additions.</summary>
    public void Apply(int count) => EndCheck(_ => _applied!.SetResult(count));

    public void Approve() => EndCheck(answer => answer.SetResult([]));

    public void Refuse(string reason = "No.") => EndCheck(answer => answer.SetResult([new(Asked[^1], reason)]));

    public void Fail() => EndCheck(answer => answer.SetException(new TimeoutException()));

    /// <summary>Answers as a device whose earlier writes are judged for the given entries.</summary>
    public void Recheck(SecretKey device, params Entry[] inOrder) =>
        Machine.Submit(new ObjectProtocol.Recheck(device.KeyId, Position.Of([.. inOrder.Select(entry => entry.Hash)])), "socket");

    /// <summary>Answers as a device that describes its backlog, which has no undo.</summary>
    public void RecheckBacklog(SecretKey device, Entry held, Entry lastInOrder, Entry last) =>
        Machine.Submit(new ObjectProtocol.Recheck(device.KeyId, Position.Of(held.Hash), new(lastInOrder.Hash, last.Hash, last.Hash)), "socket");

    /// <summary>Appends a text as the server's own code does.</summary>
    public void Write(string text) => Machine.Submit(new ObjectProtocol.Apply(new LogMessages.Append(text)), "writer");

    public void ChangeRights(params IObjectCommand[] commands)
    {
        Assert.Null(_permissions.Write(commands, Server).Refused);
        Journal.Append([new(_permissions.Replica.Id, _permissions.TakeUnstored())]);
        Machine.Submit(new ObjectProtocol.Apply(new CapabilityMessages.AdvanceReference()), "writer");
        Store();
        Effects.Clear();
    }

    public void Store()
    {
        var batch = Machine.Local.TakeUnstored();
        Journal.Append([new(_id, batch)]);
        Machine.Stored(batch);
    }

    public void Dispose() => Journal.Dispose();

    Task<IReadOnlyList<ItemRefusal>> IObjectCheck.CheckAsync(KeyId author, IReadOnlyList<IProposedChange> changes)
    {
        Asked.Add(changes[0].Key);
        _answer = new();
        return _answer.Task;
    }

    Task<int> IAdditionsCheck.ApplyAsync(KeyId author, IReadOnlyList<IProposedChange> additions)
    {
        Runs.Add([.. additions.Select(addition => addition.Key)]);
        _applied = new();
        return _applied.Task;
    }

    void IObjectCheck.OnHeld(KeyId device, ContentHash entry) => Held.Add((device, entry));

    void IObjectCheck.OnRefused(KeyId device, RefusalRound round) => Sent.Add((device, round));

    public ProposedWrite Of(ReplicatedObject target, Entry entry)
    {
        string text = ((Literal.Map)entry.Payload).Text("value")!;
        return new([new Appended(text, Texts.Count(other => other == text))], []);
    }

    ProposedWrite? IWritePreview.OfAddition(ReplicatedObject target, Entry entry, DagVersion basedOn) =>
        ((Literal.Map)entry.Payload).Text("value") switch
        {
            "+malformed" => throw new FormatException(),
            ['+', ..] => Of(target, entry),
            _ => null,
        };

    IWriteForecast IWritePreview.Forecast(ReplicatedObject target, Entry refused) => new Forecast(this);

    bool IForeignObjects.TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj)
    {
        obj = HasPermissions ? _permissions.Replica.Object : null;
        return obj is not null;
    }

    private void EndCheck(Action<TaskCompletionSource<IReadOnlyList<ItemRefusal>>> end)
    {
        end(_answer!);
        while (_awaited.Find(awaited => awaited.Task.IsCompleted) is { } ended)
        {
            _awaited.Remove(ended);
            ended.Then();
        }
    }

    private LocalObject Load(ContentHash id)
    {
        var payloads = new PayloadStore(id, Journal, 1 << 20);
        var local = new LocalObject(ReplicaStorage.Load(id, Journal, payloads, TypeRegistry.BuiltIn, this, SystemRandom.Instance), payloads);
        local.Durable.AdvanceTo(local.Replica.Log.Count);
        return local;
    }

    private static Entry CreateEntry(Literal.Map payload) => TypeRegistry.BuiltIn.CreateEntry(payload, null);

    private static SecretKey NewKey() => SecretKey.Generate(SystemRandom.Instance);
}
