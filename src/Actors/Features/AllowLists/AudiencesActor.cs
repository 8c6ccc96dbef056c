using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Audiences;

/// <summary>
/// Stores each object's allow list (the peers that may sync the object). Passes the lists to the mesh (the connection manager), which enforces them.
/// </summary>
internal sealed class AudiencesActor : HandlerActor
{
    private readonly IJournal _journal;
    private readonly IActorRef _mesh;
    private readonly Dictionary<ContentHash, IActorRef> _followers = [];
    private readonly Dictionary<ContentHash, byte[]> _applied = [];
    private IActorRef _objects = ActorRefs.Nobody;

    // The actor runs on a dedicated thread, because it calls the store directly and those calls can block.
    public static Props Props(IJournal journal, IActorRef mesh) =>
        Akka.Actor.Props.Create(() => new AudiencesActor(journal, mesh)).WithDispatcher("hhs.journal.dispatcher");

    public AudiencesActor(IJournal journal, IActorRef mesh)
    {
        ActorNote.Begin(Context, "stores the allow lists of objects");
        (_journal, _mesh) = (journal, mesh);
        Receive<Follow>(follow =>
        {
            _objects = follow.Objects;
            foreach (var (id, text) in journal.SettingsById(StoreKeys.Audience)) Apply(id, text);
        });
        Receive<Set>(set =>
        {
            ReadOnlyMemory<byte>? text = null;
            if (set.Audience is not Audience.Everyone) text = set.Audience.Write();
            _journal.PutSetting(StoreKeys.Audience + set.Object, text);
            Apply(set.Object, text);
            Context.System.EventStream.Publish(SharedSettings.Changed.Instance);
            Sender.Tell(new Status.Success(null));
        });
        Receive<SharedSettings.Reload>(_ => Reload());
        Receive<Get>(get => Sender.Tell(Of(_journal, get.Object)));
    }

    /// <summary>Sets an object's allow list. The reply is <see cref="Status.Success"/>, after the list has been stored.</summary>
    internal sealed record Set(ContentHash Object, Audience Audience);

    /// <summary>Asks for an object's allow list. The reply is an <see cref="Audience"/>.</summary>
    internal sealed record Get(ContentHash Object);

    /// <summary>
    /// Reports that the object registry has started. From then on, this actor can query permissions objects for the allow lists that are derived from them.
    /// </summary>
    internal sealed record Follow(IActorRef Objects);

    /// <summary>
    /// Returns the stored allow lists as messages for the mesh (the connection manager), which needs them before it syncs any object.
    /// A list that is derived from a permissions object allows no peer until that object has been read.
    /// </summary>
    public static IEnumerable<object> InitialPolicies(IJournal journal, ILoggingAdapter log)
    {
        foreach (var (id, audience) in Stored(journal))
        {
            yield return new MeshProtocol.SetPolicy(id, audience is Audience.Keys(var keys) ? new([.. keys]) : TopicPolicy.Nobody);
            if (audience is Audience.Keys { KeyIds.Count: 0 })
                log.Warning("Object {0} is shared with no peer: its stored allow list is empty or unreadable", id);
        }
    }

    /// <summary>Reads an object's allow list from the store. Without a stored list, every peer is allowed.</summary>
    public static Audience Of(IJournal journal, ContentHash id) =>
        journal.TryGetSetting(StoreKeys.Audience + id, out var text) ? Parse(text) : new Audience.Everyone();

    private static IEnumerable<(ContentHash Id, Audience Audience)> Stored(IJournal journal) =>
        journal.SettingsById(StoreKeys.Audience).Select(stored => (stored.Id, Parse(stored.Text)));

    // Parses a stored allow list. An unreadable list is treated as empty, because allowing no peer is safer than allowing every peer.
    private static Audience Parse(ReadOnlyMemory<byte> text) => Audience.Read(text.Span) ?? new Audience.Keys([]);

    // Applies the allow lists that another process has changed in a shared store.
    private void Reload()
    {
        var stored = _journal.SettingsById(StoreKeys.Audience).ToDictionary(s => s.Id, s => s.Text);
        foreach (var (id, text) in stored) if (!_applied.TryGetValue(id, out byte[]? before) || !text.Span.SequenceEqual(before)) Apply(id, text);
        foreach (var id in _applied.Keys.Where(id => !stored.ContainsKey(id)).ToArray()) Apply(id, null);
    }

    private void Apply(ContentHash id, ReadOnlyMemory<byte>? text)
    {
        if (text is { } bytes) _applied[id] = bytes.ToArray();
        else _applied.Remove(id);
        var audience = text is { } given ? Parse(given) : new Audience.Everyone();
        if (_followers.Remove(id, out var before)) Context.Stop(before);
        switch (audience)
        {
            case Audience.Everyone: _mesh.Tell(new MeshProtocol.SetPolicy(id, TopicPolicy.Everyone)); break;
            case Audience.Keys(var keys): _mesh.Tell(new MeshProtocol.SetPolicy(id, new([.. keys]))); break;
            case Audience.Holders holders:
                _mesh.Tell(new MeshProtocol.SetPolicy(id, TopicPolicy.Nobody));
                _followers.Add(id, Context.ActorOf(HoldersActor.Props(id, holders, _mesh, _objects)));
                break;
        }
    }
}
