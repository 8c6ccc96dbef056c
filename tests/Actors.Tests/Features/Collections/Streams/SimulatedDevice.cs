using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Runs real objects and subscriptions without a network, timers or threads, so that a seed determines every entry.</summary>
/// <remarks>A stream has handled all changes when the call that caused them returns. That needs a thread without a synchronization context.</remarks>
internal sealed class SimulatedDevice(string name, string person, int seed = 0) : IObjectHost, INamedObjects, IForeignObjects, IRandomSource
{
    private readonly Dictionary<ContentHash, (LocalObject Local, Subscribers<Inbox> Subscribers)> _objects = [];
    private readonly List<Inbox> _inboxes = [];
    private readonly MemoryJournal _journal = new();
    private readonly Random _random = new(seed);
    private NameBinding? _named;

    public string Name => name;

    public MemberSecret Secret { get; } = SecretOf(name);

    public MemberSecret Person { get; } = SecretOf(person);

    public Card Card => field ??= Card.Create(Person, Secret);

    /// <summary>The object that all collections of this device show.</summary>
    public ObjectHandle Handle => _named!.Current.Object;

    public static MemberSecret SecretOf(string name) => new(SecretKey.FromSeed(ContentHash.Of(Encoding.UTF8.GetBytes(name)).ToBytes()));

    /// <summary>Returns the first entry of a private object that this device's person owns.</summary>
    public Entry Seal(Literal.Map create) => Entry.Make(PrivateWriter.Create(create, Secret, [Owner.Create(Person)], Card, new byte[32]), Position.Empty);

    /// <summary>Adds an object, and lets the collections of this device show it.</summary>
    public void Open(Entry create)
    {
        var payloads = new PayloadStore(create.Hash, _journal, 1 << 26);
        var replica = ReplicaStorage.Load(create.Hash, _journal, payloads, TypeRegistry.BuiltIn, this, this);
        _objects.Add(create.Hash, (new(replica, payloads) { DecryptionKey = Secret.Signing }, new(this, (inbox, change) => inbox.Messages.Enqueue(change))));
        Import(create.Hash, [create]);
        _named = new(new(this, create.Hash) { TypeId = replica.Object!.TypeId });
    }

    public IReadOnlyList<Entry> LogOf(ContentHash id) => _objects[id].Local.ReadLog(new(0, int.MaxValue)).Entries;

    /// <summary>Takes entries, and then notifies the subscribers once. An entry whose predecessors are missing is skipped.</summary>
    public void Import(ContentHash id, IEnumerable<Entry> entries)
    {
        var local = _objects[id].Local;
        foreach (var entry in entries)
        {
            Assert.IsNotType<Judgement.Refused>(local.Import([entry]).End);
            local.MarkStored(local.TakeUnstored());
        }
        Notify(id);
    }

    public void Hear(params SimulatedDevice[] others)
    {
        foreach (var other in others) Import(Handle.Id, other.LogOf(Handle.Id));
    }

    public Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default)
    {
        var local = _objects[id].Local;
        object answer = message switch
        {
            ObjectProtocol.Apply apply => Write(id, apply.Command),
            ObjectProtocol.Ask ask => local.Answer(ask),
            ObjectProtocol.GetStatus => local.Status,
            _ => throw new NotSupportedException(message.GetType().Name),
        };
        return answer is ObjectProtocol.Refused refused ? Task.FromException<T>(new HhsException(refused.Why)) : Task.FromResult((T)answer);
    }

    public async IAsyncEnumerable<object> ChangesAsync(
        ContentHash id, IObjectDelta delta, IObjectQuery? first, [EnumeratorCancellation] CancellationToken cancel)
    {
        var (local, subscribers) = _objects[id];
        var inbox = new Inbox();
        _inboxes.Add(inbox);
        subscribers.Add(inbox, delta, local);
        if (first is not null) inbox.Messages.Enqueue(Assert.IsType<ObjectProtocol.Answered>(local.Answer(new(first))).Value);
        try
        {
            while (true)
            {
                while (inbox.Messages.TryDequeue(out object? message)) yield return message;
                await (inbox.Signal = new()).Task.WaitAsync(cancel).ConfigureAwait(false);
            }
        }
        finally
        {
            subscribers.Remove(inbox);
            _inboxes.Remove(inbox);
        }
    }

    public Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) => Task.FromResult(_named!);

    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj) =>
        (obj = _objects.GetValueOrDefault(id).Local?.Replica.Object) is not null;

    public void Fill(Span<byte> bytes) => _random.NextBytes(bytes);

    // The members below are not needed to read and write.

    public IOwnNotes Notes => throw new NotSupportedException();

    public TimeProvider Time => throw new NotSupportedException();

    public string? OwnName => null;

    public CancellationToken[] PresenceStopTokens => [];

    public Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel) => throw new NotSupportedException();

    public Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel) => throw new NotSupportedException();

    public Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) => throw new NotSupportedException();

    public Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) => throw new NotSupportedException();

    public void RequirePresence() => throw new NotSupportedException();

    public void Post(PresenceRequest request) => throw new NotSupportedException();

    private object Write(ContentHash id, IObjectCommand command)
    {
        var local = _objects[id].Local;
        var result = local.Write([command], Secret.Signing);
        local.MarkStored(local.TakeUnstored());
        Notify(id);
        return result.ToResponse(null);
    }

    private void Notify(ContentHash id)
    {
        _objects[id].Subscribers.Notify(_objects[id].Local);
        foreach (var inbox in _inboxes.ToArray()) inbox.Signal?.TrySetResult();
    }

    private sealed class Inbox
    {
        public Queue<object> Messages { get; } = new();

        public TaskCompletionSource? Signal { get; set; }
    }
}
